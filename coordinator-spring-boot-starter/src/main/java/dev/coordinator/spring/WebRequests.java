package dev.coordinator.spring;

import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/** Rules for {@link PrimaryOnly} methods of controllers. Spring's web classes are named, because they may be absent. */
final class WebRequests {

    private static final List<String> MAPPINGS = List.of(
            "org.springframework.web.bind.annotation.RequestMapping",
            "org.springframework.web.service.annotation.HttpExchange");
    private static final List<String> LATE_RESULTS = List.of(
            Callable.class.getName(),
            "org.springframework.web.context.request.async.DeferredResult",
            "org.springframework.web.context.request.async.WebAsyncTask",
            "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody",
            "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
            "org.springframework.web.servlet.mvc.method.annotation.SseEmitter");
    private static final String RESPONSE_ENTITY = "org.springframework.http.ResponseEntity";
    private static final String STATUS_EXCEPTION = "org.springframework.web.server.ResponseStatusException";
    private static final int SERVICE_UNAVAILABLE = 503;

    private WebRequests() {}

    static boolean areHandledBy(Method method) {
        return MAPPINGS.stream().anyMatch(MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)::isPresent);
    }

    /** Whether Spring continues to handle the request after the method has returned. */
    static boolean respondsLater(Method method) {
        ResolvableType type = ResolvableType.forMethodReturnType(method);
        ResolvableType body = type.toClass().getName().equals(RESPONSE_ENTITY) ? type.getGeneric() : type;
        return areHandledBy(method) && LATE_RESULTS.contains(body.toClass().getName());
    }

    /** Returns the exception for which Spring responds with 503. An {@code @ExceptionHandler} also matches its cause. */
    static RuntimeException unavailable(NotPrimaryException cause, Method handler) {
        try {
            return (RuntimeException) ClassUtils.forName(
                            STATUS_EXCEPTION, handler.getDeclaringClass().getClassLoader())
                    .getConstructor(int.class, String.class, Throwable.class)
                    .newInstance(SERVICE_UNAVAILABLE, "this instance is not primary", cause);
        } catch (ReflectiveOperationException e) {
            cause.addSuppressed(e);
            return cause;
        }
    }
}
