package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.tidemark.testkit.TidemarkExtension;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrdersTest {
    @RegisterExtension
    static final TidemarkExtension TIDEMARK = TidemarkExtension.withBrokers(1);

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldContinueWhereTheGroupLeftOff() {
        TIDEMARK.cluster().createTopic("orders", 3);
        Orders orders = new Orders(TIDEMARK.cluster().bootstrap());

        orders.place("customer-1", "tea");
        assertEquals(List.of("customer-1 pays for tea"), orders.billNext());

        orders.place("customer-1", "milk");
        assertEquals(List.of("customer-1 pays for milk"), orders.billNext());

        assertEquals(List.of("tea", "milk"), orders.history());
    }
}
