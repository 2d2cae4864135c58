package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tidemark.client.Tidemark;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedConsumer;
import io.tidemark.client.typed.TypedRecord;
import io.tidemark.testkit.TidemarkExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

class InvoicesTest {
    @RegisterExtension
    static final TidemarkExtension TIDEMARK = TidemarkExtension.withBrokers(1);

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldInvoiceEachOrderOnceAcrossRestarts() {
        TIDEMARK.cluster().createTopic("orders", 3);
        TIDEMARK.cluster().createTopic("invoices", 3);
        String bootstrap = TIDEMARK.cluster().bootstrap();

        for (String item : List.of("tea", "milk")) {
            new Orders(bootstrap).place("customer-1", item);
            try (Invoices invoices = new Invoices(bootstrap, "1")) {
                invoices.start();
                int committed = 0;
                while (committed == 0) {
                    committed = invoices.processNext();
                }
            }
        }

        // Without read_committed, so that an invoice of an aborted transaction would show too.
        try (TypedConsumer<String, String> reader =
                Tidemark.builder().bootstrap(bootstrap).consumer(Serdes.string(), Serdes.string())) {
            assertEquals(
                    List.of("invoice for tea", "invoice for milk"),
                    reader.readFromStart("invoices").map(TypedRecord::value).toList());
        }
    }
}
