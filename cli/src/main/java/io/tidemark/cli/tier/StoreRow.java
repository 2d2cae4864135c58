package io.tidemark.cli.tier;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Survey;
import io.tidemark.model.tier.BrokerTier;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** How one live broker finds the store. */
record StoreRow(int broker, String store, String reason) {
    static final Listing<StoreRow> LISTING = Listing.<StoreRow>of(StoreRow::json, row -> Integer.toString(row.broker))
            .number("BROKER", StoreRow::broker)
            .text("STORE", StoreRow::store)
            .text("REASON", StoreRow::reason);

    static List<StoreRow> of(Survey<BrokerTier> survey) {
        SortedMap<Integer, StoreRow> rows = new TreeMap<>();
        survey.responses().forEach((id, tier) -> rows.put(id, new StoreRow(id, tier.store(), tier.storeReason())));
        survey.silent().forEach((id, why) -> rows.put(id, new StoreRow(id, TierFormat.UNKNOWN, why)));
        return List.copyOf(rows.values());
    }

    boolean isOk() {
        return store.equals(BrokerTier.STORE_OK);
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("broker", broker);
        json.addProperty("store", store);
        json.addProperty("reason", reason);
        return json;
    }
}
