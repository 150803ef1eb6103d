package dev.coordinator.spring;

import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.PrimaryTask;
import dev.coordinator.client.ScheduledJob;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.springframework.asm.Type;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/**
 * Calls of a class to its own {@link PrimaryOnly} methods, which bypass the guard. They are read from the class files. What
 * these don't show for certain isn't reported.
 */
final class SelfCalls {

    /** Coordinator calls their methods only with the lease. */
    private static final List<Class<?>> CALLED_ON_PRIMARY =
            List.of(PrimaryTask.class, ScheduledJob.class, PrimaryListener.class, PrimaryLifecycle.class);

    /** What a method needs, or gives to the methods that it calls. */
    private record GuardAdvice(String pool, boolean isFenced) {

        boolean covers(GuardAdvice needed) {
            return pool.equals(needed.pool) && (isFenced || !needed.isFenced);
        }
    }

    /** The methods that each method calls on {@code this}, or turns into a lambda. A key is a name and a descriptor. */
    private final Map<String, Set<String>> callees = new LinkedHashMap<>();

    private final Map<String, Method> methods = new HashMap<>();
    private final Class<?> type;

    private SelfCalls(Class<?> type) {
        this.type = type;
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            for (Method method : each.getDeclaredMethods()) {
                methods.putIfAbsent(method.getName() + Type.getMethodDescriptor(method), method);
            }
            read(each, key -> true);
        }
        // Nothing may call the other default methods, such as Consumer.andThen.
        for (Method method : type.getMethods()) {
            if (method.isDefault() && isCalledBySpring(method)) {
                String key = method.getName() + Type.getMethodDescriptor(method);
                methods.putIfAbsent(key, method);
                read(method.getDeclaringClass(), key::equals);
            }
        }
    }

    /** Passes each method that would run without its lease or its fence to the action, with the name of its caller. */
    static void forEachUnguarded(Class<?> type, BiConsumer<Method, String> action) {
        SelfCalls calls = new SelfCalls(type);
        for (String caller : calls.callees.keySet()) {
            Optional<GuardAdvice> given = calls.guardOfCaller(caller);
            if (given.isPresent() || calls.isEntry(caller)) {
                calls.findGuarded(caller, new HashSet<>())
                        .filter(callee -> given.isEmpty()
                                || !given.get().covers(guardOf(callee).orElseThrow()))
                        .forEach(callee -> action.accept(callee, nameOf(caller)));
            }
        }
    }

    private static String nameOf(String key) {
        return key.startsWith("<init>") ? "the constructor" : key.substring(0, key.indexOf('(')) + "()";
    }

    /** Whether Spring or another class calls it on any instance. One that the class calls itself is a mere helper, unless it is public. */
    private boolean isEntry(String key) {
        Method method = methods.get(key);
        if (method == null) {
            return key.startsWith("<init>");
        }
        if (method.isSynthetic()) {
            return false;
        }
        return isCalledBySpring(method)
                || Modifier.isPublic(method.getModifiers())
                || (!Modifier.isPrivate(method.getModifiers()) && !isHelper(key));
    }

    private static boolean isCalledBySpring(Method method) {
        MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return annotations.isPresent(Scheduled.class)
                || annotations.isPresent(EventListener.class)
                || annotations.isPresent("jakarta.annotation.PostConstruct")
                || WebRequests.areHandledBy(method);
    }

    private boolean isHelper(String key) {
        return callees.entrySet().stream()
                .filter(caller -> !caller.getKey().equals(key))
                .filter(caller -> !isBridge(caller.getKey()))
                .anyMatch(caller -> caller.getValue().contains(key));
    }

    private boolean isBridge(String key) {
        Method method = methods.get(key);
        return method != null && method.isBridge();
    }

    private boolean isCalledOnPrimary(Method method) {
        return LeaseListeners.includes(method)
                || (PrimaryLifecycle.class.isAssignableFrom(type)
                        && ClassUtils.hasMethod(PrimaryLifecycle.class, method.getName(), method.getParameterTypes()));
    }

    private Optional<GuardAdvice> guardOfCaller(String key) {
        Method method = methods.get(key);
        if (method == null || method.isSynthetic()) {
            return Optional.empty();
        }
        return guardOf(method)
                .or(() -> isCalledOnPrimary(method) ? Optional.of(new GuardAdvice("", false)) : Optional.empty());
    }

    private static Optional<GuardAdvice> guardOf(Method method) {
        return Optional.ofNullable(AnnotatedElementUtils.findMergedAnnotation(method, PrimaryOnly.class))
                .map(annotation -> new GuardAdvice(annotation.pool(), annotation.fenced()));
    }

    private Stream<Method> findGuarded(String caller, Set<String> seen) {
        return callees.getOrDefault(caller, Set.of()).stream().filter(seen::add).flatMap(callee -> {
            Method method = methods.get(callee);
            return method != null && guardOf(method).isPresent() ? Stream.of(method) : findGuarded(callee, seen);
        });
    }

    /** Skips the methods that a subclass has overridden. */
    private void read(Class<?> declaring, Predicate<String> isWanted) {
        for (MethodModel method : instanceMethodsOf(declaring)) {
            String key = method.methodName().stringValue() + method.methodType().stringValue();
            Set<String> called = new LinkedHashSet<>();
            if (isWanted.test(key) && callees.putIfAbsent(key, called) == null) {
                addCalls(method, declaring, called);
                readInnerClasses(method, declaring, called);
            }
        }
    }

    /** An inner class counts like a lambda of the method that creates it. */
    private static void readInnerClasses(MethodModel method, Class<?> outer, Set<String> called) {
        for (CodeElement element : codeOf(method)) {
            if (element instanceof NewObjectInstruction creation
                    && creation.className().asInternalName().startsWith(Type.getInternalName(outer) + "$")) {
                Class<?> inner = ClassUtils.resolveClassName(
                        creation.className().asInternalName().replace('/', '.'), outer.getClassLoader());
                if (!Modifier.isStatic(inner.getModifiers())
                        && CALLED_ON_PRIMARY.stream().noneMatch(each -> each.isAssignableFrom(inner))) {
                    instanceMethodsOf(inner).forEach(each -> addCalls(each, outer, called));
                }
            }
        }
    }

    /** A bean may also call its wrapper. So a call counts only if its method has no other object of the called type. */
    private static void addCalls(MethodModel method, Class<?> declaring, Set<String> called) {
        Set<ClassDesc> onlyThis = new HashSet<>();
        Stream.<Class<?>>iterate(declaring, each -> each != null, Class::getSuperclass)
                .forEach(each -> onlyThis.add(each.describeConstable().orElseThrow()));
        Set<ClassDesc> others = new HashSet<>(method.methodTypeSymbol().parameterList());
        codeOf(method).forEach(element -> typeOfResult(element).ifPresent(others::add));
        onlyThis.removeAll(others);
        if (!onlyThis.contains(declaring.describeConstable().orElseThrow())) {
            return;
        }
        for (CodeElement element : codeOf(method)) {
            if (element instanceof InvokeInstruction call
                    && onlyThis.contains(call.owner().asSymbol())) {
                called.add(call.name().stringValue() + call.type().stringValue());
            } else if (element instanceof InvokeDynamicInstruction lambda
                    && lambda.bootstrapArgs().size() > 1
                    && lambda.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc target
                    && onlyThis.contains(target.owner())
                    && lambda.typeSymbol().parameterCount() > 0
                    && CALLED_ON_PRIMARY.stream()
                            .map(Class::descriptorString)
                            .noneMatch(lambda.typeSymbol().returnType().descriptorString()::equals)) {
                called.add(target.methodName() + target.lookupDescriptor());
            }
        }
    }

    /** The field {@code this$0} of an inner class holds the bean itself. */
    private static Optional<ClassDesc> typeOfResult(CodeElement element) {
        return switch (element) {
            case FieldInstruction field when !field.name().equalsString("this$0") -> Optional.of(field.typeSymbol());
            case InvokeInstruction call -> Optional.of(call.typeSymbol().returnType());
            case TypeCheckInstruction cast -> Optional.of(cast.type().asSymbol());
            case NewObjectInstruction creation ->
                Optional.of(creation.className().asSymbol());
            default -> Optional.empty();
        };
    }

    private static List<CodeElement> codeOf(MethodModel method) {
        return method.code().map(CodeModel::elementList).orElse(List.of());
    }

    /** A generated class has no file, and neither has one in a native image. */
    private static List<MethodModel> instanceMethodsOf(Class<?> declaring) {
        try (InputStream file = declaring.getResourceAsStream(ClassUtils.getClassFileName(declaring))) {
            return file == null
                    ? List.of()
                    : ClassFile.of().parse(file.readAllBytes()).methods().stream()
                            .filter(method -> !method.flags().has(AccessFlag.STATIC))
                            .toList();
        } catch (IOException | IllegalArgumentException e) {
            LogFactory.getLog(SelfCalls.class).debug("can't look for unguarded calls in " + declaring, e);
            return List.of();
        }
    }
}
