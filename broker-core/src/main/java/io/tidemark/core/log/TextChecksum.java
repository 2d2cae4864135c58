package io.tidemark.core.log;

import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** The checksum that the text files of a partition directory carry. */
final class TextChecksum {
    private TextChecksum() {}

    /** The CRC-32C of the text in UTF-8, in hexadecimal digits without leading zeros. */
    static String of(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
