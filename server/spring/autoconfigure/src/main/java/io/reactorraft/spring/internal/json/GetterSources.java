package io.reactorraft.spring.internal.json;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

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
        try (InputStream file = declaring.getResourceAsStream(ClassUtils.getClassFileName(declaring))) {
            if (file != null) {
                new ClassReader(file)
                        .accept(
                                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                                    @Override
                                    public @Nullable MethodVisitor visitMethod(
                                            int access,
                                            String name,
                                            String descriptor,
                                            String signature,
                                            String[] exceptions) {
                                        return name.equals(method.getName())
                                                        && descriptor.equals(Type.getMethodDescriptor(method))
                                                ? new Code()
                                                : null;
                                    }
                                },
                                ClassReader.SKIP_DEBUG);
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private boolean isOwn(String type) {
        return ClassUtils.getAllInterfacesForClassAsSet(owner).stream()
                        .anyMatch(each -> Type.getInternalName(each).equals(type))
                || Stream.<Class<?>>iterate(owner, Objects::nonNull, Class::getSuperclass)
                        .anyMatch(each -> Type.getInternalName(each).equals(type));
    }

    private final class Code extends MethodVisitor {
        Code() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public void visitFieldInsn(int opcode, String type, String name, String descriptor) {
            if (opcode == Opcodes.GETFIELD && isOwn(type)) {
                fields.add(name);
            } else {
                isPlain = false;
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String type, String name, String descriptor, boolean isOfInterface) {
            if (!isOwn(type)) {
                isPlain = false;
                return;
            }
            Stream.concat(Stream.of(ReflectionUtils.getAllDeclaredMethods(owner)), Stream.of(owner.getMethods()))
                    .filter(called -> called.getName().equals(name)
                            && Type.getMethodDescriptor(called).equals(descriptor))
                    .findFirst()
                    .ifPresent(GetterSources.this::visit);
        }

        @Override
        public void visitInsn(int opcode) {
            isPlain &= opcode >= Opcodes.IRETURN && opcode <= Opcodes.ARETURN;
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            isPlain = false;
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            isPlain = false;
        }
    }
}
