package io.tidemark.cli.schema.protobuf;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.schema.SchemaText;
import org.junit.jupiter.api.Test;

final class ProtoTextTest {
    @Test
    void shouldNotBlameTheSchemaForABugOutsideTheLibrary() {
        assertThatThrownBy(() -> ProtoText.parse(new SchemaText("a.proto", "message M {}"), null))
                .isInstanceOf(NullPointerException.class);
    }
}
