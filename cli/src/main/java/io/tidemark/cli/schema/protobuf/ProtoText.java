package io.tidemark.cli.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.SchemaText;
import io.tidemark.text.internal.Base64Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns a schema's text into a descriptor whose type names are not resolved yet. */
final class ProtoText {
    /** Ends the name of the type that a {@code map<...>} field implies. protoc's names for these have no underscore. */
    static final String IMPLIED_ENTRY = "_MapEntry";

    private static final Pattern MAP = Pattern.compile("map<([^,]+), *(.+)>");
    private static final Pattern SCALAR = Pattern.compile("double|float|bool|string|bytes|([su]?int|s?fixed)(32|64)");
    private static final Pattern PLACE = Pattern.compile("^Syntax error in [^:]*:(\\d+):(\\d+)");

    private final boolean isProto3;

    private ProtoText(boolean isProto3) {
        this.isProto3 = isProto3;
    }

    static FileDescriptorProto parse(SchemaText schema, SchemaSize size) throws SchemaException {
        // No .proto file with a statement is Base64, which has neither semicolons nor braces.
        Optional<byte[]> binary = Base64Text.decode(schema.text().strip());
        FileDescriptorProto.Builder file = binary.isPresent()
                ? descriptor(schema, binary.get()).toBuilder()
                : file(syntaxTree(schema, ProtoSource.checked(schema, size)));
        return file.setName(schema.name()).build();
    }

    private static FileDescriptorProto descriptor(SchemaText schema, byte[] bytes) throws SchemaException {
        try {
            return DiscardUnknownFieldsParser.wrap(FileDescriptorProto.parser()).parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw ProtoSource.error(schema, "line 1: neither a .proto file nor a descriptor in Base64");
        }
    }

    /** Wire has no exception of its own for bad text, so nothing but its call may stand in the try block. */
    private static ProtoFileElement syntaxTree(SchemaText schema, String text) throws SchemaException {
        try {
            return ProtoParser.Companion.parse(Location.get("file"), text);
        } catch (RuntimeException e) {
            throw ProtoSource.error(
                    schema, PLACE.matcher(String.valueOf(e.getMessage())).replaceFirst("line $1, column $2"));
        } catch (StackOverflowError e) {
            throw ProtoSource.error(schema, "an option is nested too deeply");
        }
    }

    private static FileDescriptorProto.Builder file(ProtoFileElement source) {
        ProtoText text = new ProtoText(source.getSyntax() == Syntax.PROTO_3);
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder()
                .setSyntax(text.isProto3 ? "proto3" : "proto2")
                .setPackage(Objects.requireNonNullElse(source.getPackageName(), ""))
                .addAllDependency(source.getImports())
                .addAllDependency(source.getWeakImports());
        for (String path : source.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(path);
        }
        return file.addAllMessageType(text.messages(source.getTypes())).addAllEnumType(enums(source.getTypes()));
    }

    private static List<EnumDescriptorProto> enums(List<TypeElement> types) {
        List<EnumDescriptorProto> enums = new ArrayList<>();
        for (TypeElement type : types) {
            if (type instanceof EnumElement source) {
                EnumDescriptorProto.Builder built =
                        EnumDescriptorProto.newBuilder().setName(source.getName());
                source.getConstants()
                        .forEach(each ->
                                built.addValueBuilder().setName(each.getName()).setNumber(each.getTag()));
                enums.add(built.build());
            }
        }
        return enums;
    }

    private List<DescriptorProto> messages(List<TypeElement> types) {
        return types.stream()
                .filter(MessageElement.class::isInstance)
                .map(type -> message((MessageElement) type))
                .toList();
    }

    private DescriptorProto message(MessageElement source) {
        DescriptorProto.Builder message = DescriptorProto.newBuilder()
                .setName(source.getName())
                .addAllNestedType(messages(source.getNestedTypes()))
                .addAllEnumType(enums(source.getNestedTypes()));
        flag(source.getOptions(), "map_entry")
                .ifPresent(on -> message.getOptionsBuilder().setMapEntry(on));
        for (OneOfElement oneof : source.getOneOfs()) {
            int index = message.getOneofDeclCount();
            message.addOneofDeclBuilder().setName(oneof.getName());
            oneof.getFields().forEach(field -> addField(message, field).setOneofIndex(index));
            oneof.getGroups().forEach(group -> addGroup(message, group).setOneofIndex(index));
        }
        source.getFields().forEach(field -> addField(message, field));
        source.getGroups().forEach(group -> addGroup(message, group));
        List<DescriptorProto> nested = inDeclaredOrder(message.getNestedTypeList(), source);
        return message.clearNestedType().addAllNestedType(nested).build();
    }

    /** As protoc orders them, since {@link MessageIndexes} depend on it. */
    private static List<DescriptorProto> inDeclaredOrder(List<DescriptorProto> nested, MessageElement source) {
        Map<String, Location> places = new HashMap<>();
        source.getNestedTypes().forEach(type -> places.put(type.getName(), type.getLocation()));
        Stream.concat(
                        source.getFields().stream(),
                        source.getOneOfs().stream().flatMap(each -> each.getFields().stream()))
                .forEach(field -> places.put(field.getName() + IMPLIED_ENTRY, field.getLocation()));
        Stream.concat(
                        source.getGroups().stream(),
                        source.getOneOfs().stream().flatMap(each -> each.getGroups().stream()))
                .forEach(group -> places.put(group.getName(), group.getLocation()));
        return nested.stream()
                .sorted(Comparator.comparing(
                        type -> Objects.requireNonNull(places.get(type.getName())),
                        Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn)))
                .toList();
    }

    private FieldDescriptorProto.Builder addField(DescriptorProto.Builder message, FieldElement source) {
        Matcher map = MAP.matcher(source.getType());
        FieldDescriptorProto.Builder field;
        if (map.matches()) {
            DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName(source.getName() + IMPLIED_ENTRY);
            entry.getOptionsBuilder().setMapEntry(true);
            add(entry, "key", 1, map.group(1));
            add(entry, "value", 2, map.group(2));
            field = add(message, source.getName(), source.getTag(), entry.getName())
                    .setLabel(Label.LABEL_REPEATED);
        } else {
            field = add(message, source.getName(), source.getTag(), source.getType())
                    .setLabel(label(source.getLabel()));
        }
        if (isProto3 && source.getLabel() == Field.Label.OPTIONAL) {
            field.setProto3Optional(true).setOneofIndex(message.getOneofDeclCount());
            message.addOneofDeclBuilder().setName("_" + source.getName());
        }
        if (source.getJsonName() != null) {
            field.setJsonName(source.getJsonName());
        }
        flag(source.getOptions(), "packed")
                .ifPresent(on -> field.getOptionsBuilder().setPacked(on));
        return field;
    }

    private FieldDescriptorProto.Builder addGroup(DescriptorProto.Builder message, GroupElement source) {
        DescriptorProto.Builder group = message.addNestedTypeBuilder().setName(source.getName());
        source.getFields().forEach(field -> addField(group, field));
        return add(message, source.getName().toLowerCase(Locale.ROOT), source.getTag(), source.getName())
                .setType(FieldDescriptorProto.Type.TYPE_GROUP)
                .setLabel(label(source.getLabel()));
    }

    private static FieldDescriptorProto.Builder add(
            DescriptorProto.Builder message, String name, int number, String type) {
        FieldDescriptorProto.Builder field =
                message.addFieldBuilder().setName(name).setNumber(number);
        return SCALAR.matcher(type).matches()
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }

    private static Label label(Field.@Nullable Label label) {
        if (label == Field.Label.REPEATED) {
            return Label.LABEL_REPEATED;
        }
        return label == Field.Label.REQUIRED ? Label.LABEL_REQUIRED : Label.LABEL_OPTIONAL;
    }

    private static Optional<Boolean> flag(List<OptionElement> options, String name) {
        return options.stream()
                .filter(option -> !option.isParenthesized() && option.getName().equals(name))
                .findFirst()
                .map(option -> "true".equals(option.getValue()));
    }
}
