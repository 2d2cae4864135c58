package io.tidemark.cli.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.TemporaryFile;
import io.tidemark.client.producer.ProducerRecord;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The records of an input's lines. */
final class RecordInput {
    private static final String MORE_HEAP = "; raise the heap, as in TIDEMARK_HEAP_OPTS=-Xmx4g";
    static final String NO_MEMORY = "it does not fit in memory" + MORE_HEAP;

    /** A line is in memory several times on its way into a request. */
    private static final int HEAP_PER_LINE_BYTE = 4;

    private final InputOptions options;
    private final InputOptions.Parser parser;
    private final EncodingOption encoding;
    private final TargetTopic topic;
    private final long maxByTopic;
    private final long maxByHeap = Runtime.getRuntime().maxMemory() / HEAP_PER_LINE_BYTE;

    RecordInput(InputOptions options, InputOptions.Parser parser, EncodingOption encoding, TargetTopic topic) {
        this.options = options;
        this.parser = parser;
        this.encoding = encoding;
        this.topic = topic;
        this.maxByTopic = options.maxLineBytes(topic.maxBatchBytes());
    }

    static CommandFailure refusal(String problem) {
        return new CommandFailure(ExitCode.FAILED, "nothing was sent: " + problem);
    }

    LineReader lines(InputStream in) {
        return new LineReader(in, (int) Math.min(maxByTopic, maxByHeap));
    }

    /**
     * Null if the line has no record.
     *
     * @throws IllegalArgumentException that says what is wrong with the line
     */
    @Nullable
    ProducerRecord parse(byte[] line, long number, Consumer<String> warnings) {
        encoding.check(line, number, warnings);
        ProducerRecord record = parser.parse(line);
        if (record != null) {
            options.check(line, record, number, warnings);
        }
        return record;
    }

    /** Of a failure to read or parse a line. */
    String explain(Exception failure) {
        String advice = maxByHeap < maxByTopic ? MORE_HEAP : topic.sizeAdvice();
        return failure.getMessage() + (failure instanceof LineReader.TooLongException ? advice : "");
    }

    /** Checks every line, and returns the lines again from a copy, because a pipe cannot be read twice and a file may change. */
    InputStream checked(InputStream in, Consumer<String> warnings) throws IOException {
        FileChannel file = TemporaryFile.open("tidemark-produce");
        try {
            checkAll(in, new BufferedOutputStream(Channels.newOutputStream(file)), record -> {}, warnings);
            return Channels.newInputStream(file.position(0));
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** @throws CommandFailure at the first line that could not be sent */
    void checkAll(InputStream in, OutputStream copy, Consumer<ProducerRecord> records, Consumer<String> warnings) {
        LineReader lines = lines(in);
        long number = 1;
        try {
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                ProducerRecord record = parse(line, number, warnings);
                if (record != null) {
                    topic.check(record);
                    records.accept(record);
                }
                copy.write(line);
                copy.write('\n');
                number++;
            }
            copy.flush();
        } catch (IOException | IllegalArgumentException e) {
            throw refusal("line " + number + ": " + explain(e));
        } catch (OutOfMemoryError e) {
            throw refusal("line " + number + ": " + NO_MEMORY);
        }
    }
}
