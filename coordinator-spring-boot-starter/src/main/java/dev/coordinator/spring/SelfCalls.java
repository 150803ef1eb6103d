package dev.coordinator.spring;

import dev.coordinator.client.AsyncPrimaryJob;
import dev.coordinator.client.PrimaryListener;
import dev.coordinator.client.PrimaryTask;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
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
    static final List<Class<?>> CALLED_ON_PRIMARY =
            List.of(PrimaryTask.class, AsyncPrimaryJob.class, PrimaryListener.class, PrimaryLifecycle.class);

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

    /** Passes each guarded method that would run on a standby to the action, with the name of its unguarded caller. */
    static void forEachUnguarded(Class<?> type, BiConsumer<Method, String> action) {
        SelfCalls calls = new SelfCalls(type);
        for (String caller : calls.callees.keySet()) {
            if (calls.isEntry(caller)) {
                calls.findGuarded(caller, new HashSet<>())
                        .ifPresent(guarded -> action.accept(
                                guarded,
                                caller.startsWith("<init>")
                                        ? "the constructor"
                                        : caller.substring(0, caller.indexOf('(')) + "()"));
            }
        }
    }

    /** Whether Spring or another class calls it on any instance. A method that the class calls itself may be a mere helper. */
    private boolean isEntry(String key) {
        Method method = methods.get(key);
        if (method == null) {
            return key.startsWith("<init>");
        }
        if (method.isSynthetic() || isGuarded(key) || isCalledOnPrimary(method)) {
            return false;
        }
        return isCalledBySpring(method) || (!Modifier.isPrivate(method.getModifiers()) && !isHelper(key));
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

    private boolean isGuarded(String key) {
        Method method = methods.get(key);
        return method != null && AnnotatedElementUtils.hasAnnotation(method, PrimaryOnly.class);
    }

    private Optional<Method> findGuarded(String caller, Set<String> seen) {
        return callees.getOrDefault(caller, Set.of()).stream()
                .filter(seen::add)
                .flatMap(callee -> (isGuarded(callee)
                                ? Optional.ofNullable(methods.get(callee))
                                : findGuarded(callee, seen))
                        .stream())
                .findFirst();
    }

    /** Skips the methods that a subclass has overridden. */
    private void read(Class<?> declaring, Predicate<String> isWanted) {
        visitMethods(declaring, key -> {
            Set<String> called = new LinkedHashSet<>();
            return isWanted.test(key) && callees.putIfAbsent(key, called) == null
                    ? new CallsOnThis(false, called::add, created -> readInner(declaring, created, called))
                    : null;
        });
    }

    /** An inner class counts like a lambda of the method that creates it. */
    private static void readInner(Class<?> outer, String internalName, Set<String> called) {
        if (internalName.startsWith(Type.getInternalName(outer) + "$")) {
            Class<?> inner = ClassUtils.resolveClassName(internalName.replace('/', '.'), outer.getClassLoader());
            if (CALLED_ON_PRIMARY.stream().noneMatch(each -> each.isAssignableFrom(inner))) {
                visitMethods(inner, key -> new CallsOnThis(true, called::add, created -> {}));
            }
        }
    }

    /** @param readers receives the name and the descriptor of each instance method */
    private static void visitMethods(Class<?> declaring, Function<String, @Nullable MethodVisitor> readers) {
        try (InputStream file = declaring.getResourceAsStream(ClassUtils.getClassFileName(declaring))) {
            if (file == null) {
                return; // A generated class, or a native image.
            }
            ClassVisitor visitor = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                @Override
                public @Nullable MethodVisitor visitMethod(
                        int access, String name, String descriptor, String signature, String[] exceptions) {
                    return (access & Opcodes.ACC_STATIC) == 0 ? readers.apply(name + descriptor) : null;
                }
            };
            new ClassReader(file).accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        } catch (IOException | IllegalArgumentException e) {
            LogFactory.getLog(SelfCalls.class).debug("can't look for unguarded calls in " + declaring, e);
        }
    }
}
