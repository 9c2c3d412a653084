package io.reactorraft.spring.boot.internal.leader;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * Scans the bytecode of a class for calls of a guarded method on {@code this}. Such a call bypasses the proxy and runs
 * on every instance, so {@link LeaderOnlyMethods} warns of it at the start.
 *
 * <p>The scan finds only calls without arguments, such as the calls of jobs, because there the preceding instruction
 * loads the receiver. It leaves private callers out, since they may be a part of guarded work.
 */
final class SelfCalls extends ClassVisitor {
    private final String type;
    private final Set<String> guarded;
    private final Set<String> callers = new TreeSet<>();

    private SelfCalls(Class<?> type, Set<Method> guarded) {
        super(SpringAsmInfo.ASM_VERSION);
        this.type = Type.getInternalName(type);
        this.guarded = guarded.stream()
                .filter(method -> method.getParameterCount() == 0)
                .map(method -> method.getName() + Type.getMethodDescriptor(method))
                .collect(Collectors.toSet());
    }

    /** Returns the names of the methods that make such a call. The result is empty if the class file cannot be read. */
    static Set<String> in(Class<?> type, Set<Method> guarded) {
        SelfCalls found = new SelfCalls(type, guarded);
        try (InputStream compiled = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (compiled != null) {
                new ClassReader(compiled).accept(found, ClassReader.SKIP_FRAMES | ClassReader.SKIP_DEBUG);
            }
        } catch (IOException | IllegalArgumentException unread) {
            return Set.of(); // a class of a later Java, for instance
        }
        return found.callers;
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
        boolean isLeftOut = (access & (Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC)) != 0;
        return isLeftOut || guarded.contains(name + descriptor) ? null : new Body(name);
    }

    private final class Body extends MethodVisitor {
        private final String caller;

        /** Whether the last visited instruction has loaded {@code this}. */
        private boolean isOnThis;

        Body(String caller) {
            super(SpringAsmInfo.ASM_VERSION);
            this.caller = caller;
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            isOnThis = opcode == Opcodes.ALOAD && variable == 0;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            isOnThis = false;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (isOnThis && owner.equals(type) && guarded.contains(name + descriptor)) {
                callers.add(caller);
            }
            isOnThis = false;
        }
    }
}
