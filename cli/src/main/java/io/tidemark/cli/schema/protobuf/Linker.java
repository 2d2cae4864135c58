package io.tidemark.cli.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.cli.schema.SchemaSize;
import io.tidemark.cli.schema.Walk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Resolves the imports and type names of parsed files, within the limits. */
final class Linker {
    private static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

    private final Map<String, FileDescriptorProto> sources = new HashMap<>();
    private final Map<String, FileDescriptor> imported = new HashMap<>();
    private final Set<String> started = new HashSet<>();
    private final List<FileDescriptor> linked = new ArrayList<>(BuiltIns.standardFiles());
    private final SchemaSize size = new SchemaSize();
    private final Walk work = new Walk();

    Linker(List<FileDescriptorProto> files) {
        files.forEach(file -> sources.put(file.getName(), file));
    }

    List<FileDescriptor> linked() {
        return linked;
    }

    FileDescriptor resolve(String path) throws SchemaException {
        FileDescriptor file = imported.containsKey(path) ? imported.get(path) : BuiltIns.standard(path);
        if (file == null) {
            if (!started.add(path)) {
                throw new SchemaException(path + " imports itself");
            }
            FileDescriptorProto source = sources.get(path);
            file = link(source != null ? source : ProtoText.parse(BuiltIns.text(path), new SchemaSize()));
            imported.put(path, file);
        }
        return file;
    }

    FileDescriptor link(FileDescriptorProto source) throws SchemaException {
        SchemaSize.check(0, Math.max(source.getDependencyCount(), source.getPublicDependencyCount()));
        List<FileDescriptor> dependencies = new ArrayList<>();
        for (String path : source.getDependencyList()) {
            dependencies.add(resolve(path));
        }
        FileDescriptorProto.Builder file =
                source.toBuilder().clearService().clearExtension().clearSourceCodeInfo();
        SchemaSize.checkName(source.getPackage().length());
        declareEnums(source.getPackage(), source.getEnumTypeList());
        for (int i = 0; i < source.getMessageTypeCount(); i++) {
            file.setMessageType(i, reduced(source.getPackage(), source.getMessageType(i)));
        }
        try {
            FileDescriptor built = FileDescriptor.buildFrom(file.build(), dependencies.toArray(FileDescriptor[]::new));
            linked.add(built);
            return built;
        } catch (DescriptorValidationException | RuntimeException e) {
            // The library expects descriptors that protoc has checked, and fails in many ways on others.
            throw new SchemaException("not a valid Protobuf schema: " + e.getMessage());
        }
    }

    /** With its fields ordered by number, and without extensions and declared defaults, which the JSON does not show. */
    private DescriptorProto reduced(String scope, DescriptorProto source) throws SchemaException {
        String name = declare(scope, source.getName());
        long scopes = name.chars().filter(c -> c == '.').count();
        DescriptorProto.Builder message = source.toBuilder().clearExtension().clearField();
        List<FieldDescriptorProto> fields = source.getFieldList().stream()
                .sorted(Comparator.comparingInt(FieldDescriptorProto::getNumber))
                .toList();
        for (FieldDescriptorProto field : fields) {
            declare(name, field.getName());
            SchemaSize.checkName(
                    Math.max(field.getTypeName().length(), field.getJsonName().length()));
            if (field.getNumber() > MAX_FIELD_NUMBER) {
                throw new SchemaException("the number of " + name + "." + field.getName() + " is too large");
            }
            // A type's name is looked up in each enclosing scope of each file.
            work.addSteps(field.hasTypeName() ? scopes * (32 + linked.size() / 2) : 0);
            message.addField(field.toBuilder().clearDefaultValue());
        }
        for (OneofDescriptorProto oneof : source.getOneofDeclList()) {
            declare(name, oneof.getName());
        }
        declareEnums(name, source.getEnumTypeList());
        for (int i = 0; i < source.getNestedTypeCount(); i++) {
            message.setNestedType(i, reduced(name, source.getNestedType(i)));
        }
        if (source.getOptions().getMapEntry() && !isKeyAndValue(fields)) {
            throw new SchemaException("not a valid Protobuf schema: " + name + " is not a map's key and value");
        }
        return message.build();
    }

    private static boolean isKeyAndValue(List<FieldDescriptorProto> fields) {
        return fields.stream().map(FieldDescriptorProto::getNumber).toList().equals(List.of(1, 2))
                && !fields.getFirst().hasTypeName()
                && fields.stream().allMatch(field -> field.getLabel() == FieldDescriptorProto.Label.LABEL_OPTIONAL);
    }

    private void declareEnums(String scope, List<EnumDescriptorProto> enums) throws SchemaException {
        for (EnumDescriptorProto type : enums) {
            String name = declare(scope, type.getName());
            for (EnumValueDescriptorProto value : type.getValueList()) {
                declare(name, value.getName());
            }
        }
    }

    private String declare(String scope, String name) throws SchemaException {
        size.addDeclaration();
        SchemaSize.checkName(scope.length() + name.length());
        return scope.isEmpty() ? name : scope + "." + name;
    }
}
