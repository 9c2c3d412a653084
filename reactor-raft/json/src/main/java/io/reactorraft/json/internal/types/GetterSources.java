package io.reactorraft.json.internal.types;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The fields of its own object from which a getter computes its value. They are read from the class file, since the getter may use a clock
 * or change the object, and so must not be called.
 */
public final class GetterSources {
    private final Class<?> owner;
    private final Set<String> fields = new HashSet<>();
    private final Set<Method> visited = new HashSet<>();
    private boolean isPlain = true;

    public GetterSources(Class<?> owner, Method getter) {
        this.owner = owner;
        visit(getter);
    }

    /** Empty if there is no class file, as in a native image. */
    public Set<String> fields() {
        return Set.copyOf(fields);
    }

    /** Whether the getter only returns one field, so that it has no value if that has none. */
    public boolean isPlain() {
        return isPlain && fields.size() == 1;
    }

    private void visit(Method method) {
        if (!visited.add(method) || JsonTypes.isOfPlatform(method.getDeclaringClass())) {
            return;
        }
        Class<?> declaring = method.getDeclaringClass();
        try (InputStream file = declaring.getResourceAsStream("/" + internalName(declaring) + ".class")) {
            if (file != null) {
                ClassFile.of().parse(file.readAllBytes()).methods().stream()
                        .filter(each -> is(method, each.methodName(), each.methodType()))
                        .flatMap(each -> each.code().stream())
                        .forEach(code -> code.forEach(this::follow));
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private void follow(CodeElement element) {
        switch (element) {
            case FieldInstruction field
            when field.opcode() == Opcode.GETFIELD && isOwn(field.owner()) ->
                fields.add(field.name().stringValue());
            case InvokeInstruction call
            when isOwn(call.owner()) ->
                Stream.concat(Reflection.methods(owner), Stream.of(owner.getMethods()))
                        .filter(called -> is(called, call.name(), call.type()))
                        .findFirst()
                        .ifPresent(this::visit);
            case LoadInstruction _, StoreInstruction _, TypeCheckInstruction _, ReturnInstruction _ -> {}
            case Instruction _ -> isPlain = false;
            default -> {} // labels and debug information
        }
    }

    private boolean isOwn(ClassEntry type) {
        return Reflection.hierarchy(owner).anyMatch(each -> type.name().equalsString(internalName(each)));
    }

    private static boolean is(Method method, Utf8Entry name, Utf8Entry descriptor) {
        return name.equalsString(method.getName())
                && descriptor.equalsString(MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .descriptorString());
    }

    private static String internalName(Class<?> type) {
        return type.getName().replace('.', '/');
    }
}
