package dev.coordinator.spring;

import dev.coordinator.client.PrimaryTask;
import java.util.ArrayDeque;
import java.util.Deque;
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
 * Reader of one instance method, which finds its calls on {@code this}. A bean may also call its own wrapper, which has the
 * same type. So the reader follows the operand stack, and forgets it at each instruction that it doesn't know.
 */
final class CallsOnThis extends MethodVisitor {

    private final Consumer<String> callees;

    /** For the top slots of the operand stack: whether they hold {@code this}. */
    private final Deque<Boolean> stack = new ArrayDeque<>();

    /** @param callees receives the name and the descriptor of each method */
    CallsOnThis(Consumer<String> callees) {
        super(SpringAsmInfo.ASM_VERSION);
        this.callees = callees;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        pop(argumentSlots(descriptor));
        if (opcode != Opcodes.INVOKESTATIC && pop(1)) {
            callees.accept(name + descriptor);
        }
        push(Type.getReturnType(descriptor).getSize());
    }

    /** A lambda or a method reference has {@code this} as its first captured value. The client guards a {@link PrimaryTask}. */
    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        Type result = Type.getReturnType(descriptor);
        if (pop(argumentSlots(descriptor))
                && !result.equals(Type.getType(PrimaryTask.class))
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
            case Opcodes.ALOAD -> stack.push(variable == 0);
            case Opcodes.ILOAD, Opcodes.FLOAD -> push(1);
            case Opcodes.LLOAD, Opcodes.DLOAD -> push(2);
            default -> stack.clear();
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC) {
            pop(opcode == Opcodes.GETFIELD ? 1 : 0);
            push(Type.getType(descriptor).getSize());
        } else {
            stack.clear();
        }
    }

    @Override
    public void visitInsn(int opcode) {
        switch (opcode) {
            case Opcodes.LCONST_0, Opcodes.LCONST_1, Opcodes.DCONST_0, Opcodes.DCONST_1 -> push(2);
            case Opcodes.DUP -> stack.push(Boolean.TRUE.equals(stack.peek()));
            case Opcodes.I2L, Opcodes.I2D -> push(1);
            case Opcodes.POP, Opcodes.IADD, Opcodes.ISUB, Opcodes.IMUL, Opcodes.IDIV, Opcodes.L2I -> pop(1);
            case Opcodes.LADD, Opcodes.LSUB, Opcodes.LMUL, Opcodes.LDIV -> pop(2);
            case Opcodes.AASTORE -> pop(3);
            default -> {
                if (opcode >= Opcodes.ACONST_NULL && opcode <= Opcodes.FCONST_2) {
                    push(1);
                } else {
                    stack.clear();
                }
            }
        }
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
        stack.clear();
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
        stack.clear();
    }

    @Override
    public void visitLabel(Label label) {
        stack.clear();
    }

    private static int argumentSlots(String descriptor) {
        return Stream.of(Type.getArgumentTypes(descriptor))
                .mapToInt(Type::getSize)
                .sum();
    }

    private void push(int slots) {
        for (int i = 0; i < slots; i++) {
            stack.push(false);
        }
    }

    /** Returns whether the deepest of these slots holds {@code this}. */
    private boolean pop(int slots) {
        boolean isThis = false;
        for (int i = 0; i < slots; i++) {
            isThis = Boolean.TRUE.equals(stack.poll());
        }
        return isThis;
    }
}
