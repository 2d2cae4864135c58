package io.tidemark.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Principal;
import io.tidemark.model.ScramMechanism;
import io.tidemark.model.User;
import io.tidemark.wire.v1.DescribeUsersResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class UserMapperTest {
    @Test
    void shouldKeepNamesFromOlderClientsThatFailOnThem() {
        List<User> users = Stream.of("CN=a,O=b", "app", "auth0|abc", "shop", "x".repeat(65))
                .map(name -> new User(new Principal(name), Map.of(ScramMechanism.SCRAM_SHA_256, 4096)))
                .toList();

        DescribeUsersResponse response = UserMapper.toWire(users);

        assertThat(response.getUsersList())
                .extracting(DescribeUsersResponse.User::getName)
                .containsExactly("app", "shop");
        assertThat(UserMapper.users(response)).isEqualTo(users);
    }
}
