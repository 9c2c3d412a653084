package io.reactorraft.spring.boot.internal.leader;

import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Follows {@code this} through the operand stack of one method, to find the calls whose receiver it is. A call of the
 * same method on another object, such as the bean's own proxy, differs in nothing else. For one thread.
 */
final class ThisFlow {
    private final ClassModel owner;

    /** Whether the method belongs to an inner class of the owner, where a synthetic field holds the object. */
    private final boolean isInner;

    private final Function<String, Optional<ClassModel>> classes;
    private final Set<Call> calls = new HashSet<>();
    private final Map<Label, List<Boolean>> stackAfterJump = new HashMap<>();

    /** Whether each slot holds the object. */
    private List<Boolean> stack = new ArrayList<>();

    /** @param isExact whether an overriding method is passed over, as by {@code super.run()} */
    record Call(String owner, String signature, boolean isExact) {}

    private ThisFlow(ClassModel owner, boolean isInner, Function<String, Optional<ClassModel>> classes) {
        this.owner = owner;
        this.isInner = isInner;
        this.classes = classes;
    }

    /** Includes method references, the bodies of lambdas as callees, and the calls of the inner classes that the method creates. */
    static Set<Call> callsOf(MethodModel method, Function<String, Optional<ClassModel>> classes) {
        return new ThisFlow(method.parent().orElseThrow(), false, classes).follow(method);
    }

    private Set<Call> follow(MethodModel method) {
        method.code().ifPresent(code -> code.forEach(this::step));
        return calls;
    }

    private void step(CodeElement element) {
        switch (element) {
            case LoadInstruction load when load.slot() == 0 && !isInner -> stack.add(true);
            case LoadInstruction load -> replace(0, load.typeKind().slotSize());
            case StoreInstruction store -> replace(store.typeKind().slotSize(), 0);
            case ConstantInstruction constant -> replace(0, constant.typeKind().slotSize());
            case ConvertInstruction convert ->
                replace(convert.fromType().slotSize(), convert.toType().slotSize());
            case ArrayLoadInstruction load -> replace(2, load.typeKind().slotSize());
            case ArrayStoreInstruction store -> replace(2 + store.typeKind().slotSize(), 0);
            case NewMultiArrayInstruction array -> replace(array.dimensions(), 1);
            case MonitorInstruction _ -> replace(1, 0);
            case NewObjectInstruction created -> create(created.className().asInternalName());
            case FieldInstruction field -> access(field);
            case OperatorInstruction operator -> operate(operator);
            case StackInstruction shuffle -> shuffle(shuffle.opcode());
            case InvokeInstruction call -> invoke(call);
            case InvokeDynamicInstruction call -> bind(call);
            case BranchInstruction branch -> branch(branch);
            case LookupSwitchInstruction choice -> choose(choice.defaultTarget(), choice.cases());
            case TableSwitchInstruction choice -> choose(choice.defaultTarget(), choice.cases());
            case ReturnInstruction _, ThrowInstruction _ -> stack.clear();
            case LabelTarget target -> stack = new ArrayList<>(stackAfterJump.getOrDefault(target.label(), stack));
            default -> {} // such as a cast: the height of the stack stays
        }
    }

    /** Pops and pushes slots, and returns whether the deepest popped slot held the object. */
    private boolean replace(int popped, int pushed) {
        boolean wasThis = false;
        for (int i = 0; i < popped; i++) {
            wasThis = !stack.isEmpty() && stack.removeLast(); // the exception of a handler was never pushed
        }
        stack.addAll(Collections.nCopies(pushed, false));
        return wasThis;
    }

    private void create(String name) {
        replace(0, 1);
        if (!isInner && name.startsWith(owner.thisClass().asInternalName() + "$")) {
            classes.apply(name).stream()
                    .flatMap(inner -> inner.methods().stream())
                    .filter(method -> !method.flags().has(AccessFlag.STATIC))
                    .forEach(method -> calls.addAll(new ThisFlow(owner, true, classes).follow(method)));
        }
    }

    private void access(FieldInstruction field) {
        int size = slotsOf(field.typeSymbol());
        switch (field.opcode()) {
            case GETSTATIC -> replace(0, size);
            case PUTSTATIC -> replace(size, 0);
            case PUTFIELD -> replace(1 + size, 0);
            default -> {
                replace(1, size);
                if (isInner && field.name().stringValue().startsWith("this$")) {
                    stack.set(
                            stack.size() - 1,
                            field.typeSymbol().equals(owner.thisClass().asSymbol()));
                }
            }
        }
    }

    private void operate(OperatorInstruction operator) {
        int size = operator.typeKind().slotSize();
        switch (operator.opcode()) {
            case ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> {}
            case LCMP, FCMPL, FCMPG, DCMPL, DCMPG -> replace(2 * size, 1);
            case ISHL, ISHR, IUSHR, LSHL, LSHR, LUSHR -> replace(1, 0);
            default -> replace(size, 0);
        }
    }

    private void shuffle(Opcode opcode) {
        switch (opcode) {
            case POP -> replace(1, 0);
            case POP2 -> replace(2, 0);
            case DUP -> copy(1, 0);
            case DUP_X1 -> copy(1, 1);
            case DUP_X2 -> copy(1, 2);
            case DUP2 -> copy(2, 0);
            case DUP2_X1 -> copy(2, 1);
            case DUP2_X2 -> copy(2, 2);
            default -> {
                copy(1, 1);
                replace(1, 0);
            }
        }
    }

    /** Inserts a copy of the top slots below the slots that lie under them. */
    private void copy(int slots, int under) {
        stack.addAll(0, Collections.nCopies(Math.max(0, slots + under - stack.size()), false));
        int top = stack.size() - slots;
        stack.addAll(top - under, List.copyOf(stack.subList(top, stack.size())));
    }

    /** For a static method, the first argument counts as the receiver. */
    private void invoke(InvokeInstruction call) {
        boolean hasReceiver = call.opcode() != Opcode.INVOKESTATIC;
        if (pass(call.typeSymbol(), hasReceiver ? 1 : 0)) {
            String signature = call.name().stringValue() + call.type().stringValue();
            calls.add(new Call(
                    call.owner().asInternalName(), signature, !hasReceiver || call.opcode() == Opcode.INVOKESPECIAL));
        }
    }

    /** A lambda or a method reference that uses the object captures it as its first argument. */
    private void bind(InvokeDynamicInstruction call) {
        boolean capturesThis = pass(call.typeSymbol(), 0);
        for (Object argument : call.bootstrapArgs()) {
            if (capturesThis && argument instanceof DirectMethodHandleDesc target) {
                String descriptor = target.owner().descriptorString();
                String signature = target.methodName() + target.lookupDescriptor();
                calls.add(new Call(descriptor.substring(1, descriptor.length() - 1), signature, false));
            }
        }
    }

    private boolean pass(MethodTypeDesc called, int receivers) {
        int arguments =
                called.parameterList().stream().mapToInt(ThisFlow::slotsOf).sum();
        return replace(receivers + arguments, slotsOf(called.returnType()));
    }

    private void branch(BranchInstruction branch) {
        replace(
                switch (branch.opcode()) {
                    case GOTO, GOTO_W -> 0;
                    case IF_ACMPEQ, IF_ACMPNE, IF_ICMPEQ, IF_ICMPNE, IF_ICMPLT, IF_ICMPGE, IF_ICMPGT, IF_ICMPLE -> 2;
                    default -> 1;
                },
                0);
        stackAfterJump.put(branch.target(), List.copyOf(stack));
    }

    private void choose(Label otherwise, List<SwitchCase> cases) {
        replace(1, 0);
        stackAfterJump.put(otherwise, List.copyOf(stack));
        cases.forEach(each -> stackAfterJump.put(each.target(), List.copyOf(stack)));
    }

    private static int slotsOf(ClassDesc type) {
        return TypeKind.from(type).slotSize();
    }
}
