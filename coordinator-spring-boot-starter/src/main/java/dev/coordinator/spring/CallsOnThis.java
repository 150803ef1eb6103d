package dev.coordinator.spring;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.asm.ConstantDynamic;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Reader of one instance method, which finds its calls on the bean itself. A bean may also call its own wrapper, which has
 * the same type. So the reader follows the operand stack.
 */
final class CallsOnThis extends MethodVisitor {

    private final boolean isInner;
    private final Consumer<String> callees;
    private final Consumer<String> receivers;

    /** For each slot of the operand stack, the top one last: whether it holds the bean. */
    private List<Boolean> stack = new ArrayList<>();

    private final Map<Label, List<Boolean>> stacksAfterJumps = new HashMap<>();
    private boolean isAfterJump;

    /**
     * @param isInner whether the method belongs to an inner class of the bean
     * @param callees receives the name and the descriptor of each method
     * @param receivers receives the internal name of each class whose constructor gets the bean as its first argument
     */
    CallsOnThis(boolean isInner, Consumer<String> callees, Consumer<String> receivers) {
        super(SpringAsmInfo.ASM_VERSION);
        this.isInner = isInner;
        this.callees = callees;
        this.receivers = receivers;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (pop(argumentSlots(descriptor)) && name.equals("<init>")) {
            receivers.accept(owner);
        }
        if (opcode != Opcodes.INVOKESTATIC && pop(1)) {
            callees.accept(name + descriptor);
        }
        push(Type.getReturnType(descriptor).getSize());
    }

    /** A lambda or a method reference has {@code this} as its first captured value. */
    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        Type result = Type.getReturnType(descriptor);
        if (pop(argumentSlots(descriptor))
                && SelfCalls.CALLED_ON_PRIMARY.stream().map(Type::getType).noneMatch(result::equals)
                && arguments.length > 1
                && arguments[1] instanceof Handle target
                && target.getTag() != Opcodes.H_INVOKESTATIC) {
            callees.accept(target.getName() + target.getDesc());
        }
        push(result.getSize());
    }

    @Override
    public void visitVarInsn(int opcode, int variable) {
        switch (opcode) {
            case Opcodes.ALOAD -> stack.add(variable == 0 && !isInner);
            case Opcodes.ILOAD, Opcodes.FLOAD -> push(1);
            case Opcodes.LLOAD, Opcodes.DLOAD -> push(2);
            case Opcodes.LSTORE, Opcodes.DSTORE -> pop(2);
            default -> pop(1);
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        int size = Type.getType(descriptor).getSize();
        pop(opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC ? size : 0);
        pop(opcode == Opcodes.PUTFIELD || opcode == Opcodes.GETFIELD ? 1 : 0);
        if (opcode == Opcodes.GETFIELD && isInner && name.equals("this$0")) {
            stack.add(true);
        } else if (opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC) {
            push(size);
        }
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode >= Opcodes.DUP && opcode <= Opcodes.DUP2_X2) {
            int slots = opcode < Opcodes.DUP2 ? 1 : 2;
            duplicate(slots, slots + (opcode - Opcodes.DUP) % 3);
        } else if (opcode == Opcodes.SWAP) {
            duplicate(1, 2);
            pop(1);
        } else if (opcode == Opcodes.ATHROW || (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN)) {
            isAfterJump = true;
        } else {
            int growth = growth(opcode);
            push(growth);
            pop(-growth);
        }
    }

    /** Returns by how many slots the stack grows. In the ranges for arithmetic, the odd codes are for two slots. */
    private static int growth(int opcode) {
        if ((opcode >= Opcodes.IADD && opcode <= Opcodes.DREM) || (opcode >= Opcodes.IAND && opcode <= Opcodes.LXOR)) {
            return -1 - opcode % 2;
        }
        return switch (opcode) {
            case Opcodes.LCONST_0, Opcodes.LCONST_1, Opcodes.DCONST_0, Opcodes.DCONST_1 -> 2;
            case Opcodes.I2L, Opcodes.I2D, Opcodes.F2L, Opcodes.F2D -> 1;
            case Opcodes.NOP, Opcodes.LALOAD, Opcodes.DALOAD, Opcodes.ARRAYLENGTH -> 0;
            case Opcodes.INEG, Opcodes.LNEG, Opcodes.FNEG, Opcodes.DNEG -> 0;
            case Opcodes.I2F, Opcodes.F2I, Opcodes.L2D, Opcodes.D2L, Opcodes.I2B, Opcodes.I2C, Opcodes.I2S -> 0;
            case Opcodes.POP2 -> -2;
            case Opcodes.LCMP, Opcodes.DCMPL, Opcodes.DCMPG -> -3;
            case Opcodes.IASTORE, Opcodes.FASTORE, Opcodes.AASTORE, Opcodes.BASTORE, Opcodes.CASTORE, Opcodes.SASTORE ->
                -3;
            case Opcodes.LASTORE, Opcodes.DASTORE -> -4;
            default -> opcode <= Opcodes.FCONST_2 ? 1 : -1;
        };
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        push(opcode == Opcodes.NEWARRAY ? 0 : 1);
    }

    @Override
    public void visitLdcInsn(Object value) {
        if (value instanceof ConstantDynamic constant) {
            push(constant.getSize());
        } else {
            push(value instanceof Long || value instanceof Double ? 2 : 1);
        }
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
        if (opcode != Opcodes.CHECKCAST) {
            pop(opcode == Opcodes.NEW ? 0 : 1);
            push(1);
        }
    }

    @Override
    public void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        pop(dimensions - 1);
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        isAfterJump = opcode == Opcodes.GOTO;
        if (!isAfterJump) {
            pop(opcode >= Opcodes.IF_ICMPEQ && opcode <= Opcodes.IF_ACMPNE ? 2 : 1);
        }
        jumpTo(target);
    }

    @Override
    public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
        visitLookupSwitchInsn(otherwise, new int[0], cases);
    }

    @Override
    public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
        pop(1);
        jumpTo(otherwise);
        Stream.of(cases).forEach(this::jumpTo);
        isAfterJump = true;
    }

    /** A label that nothing has led to begins a handler, whose stack has only the exception. */
    @Override
    public void visitLabel(Label label) {
        if (!isAfterJump) {
            jumpTo(label);
        }
        stack = new ArrayList<>(stacksAfterJumps.getOrDefault(label, List.of(false)));
        isAfterJump = false;
    }

    /** Where two ways meet, a slot holds the bean only if it does on both. */
    private void jumpTo(Label target) {
        List<Boolean> merged = stacksAfterJumps.computeIfAbsent(target, first -> new ArrayList<>(stack));
        for (int i = 0; i < merged.size(); i++) {
            merged.set(i, merged.get(i) && merged.size() == stack.size() && stack.get(i));
        }
    }

    private static int argumentSlots(String descriptor) {
        return Stream.of(Type.getArgumentTypes(descriptor))
                .mapToInt(Type::getSize)
                .sum();
    }

    /** Copies the top slots to that depth. */
    private void duplicate(int slots, int depth) {
        stack.addAll(0, Collections.nCopies(Math.max(0, depth - stack.size()), false));
        stack.addAll(stack.size() - depth, List.copyOf(stack.subList(stack.size() - slots, stack.size())));
    }

    private void push(int slots) {
        stack.addAll(Collections.nCopies(Math.max(0, slots), false));
    }

    /** Returns whether the deepest of these slots holds the bean. */
    private boolean pop(int slots) {
        boolean isBean = false;
        for (int i = 0; i < slots; i++) {
            isBean = !stack.isEmpty() && stack.removeLast();
        }
        return isBean;
    }
}
