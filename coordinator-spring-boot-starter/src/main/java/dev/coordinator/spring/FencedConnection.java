package dev.coordinator.spring;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;

/** Connection that commits only through the fence. A statement outside of a transaction gets one of its own. */
final class FencedConnection {

    private final Connection target;
    private final FenceRow row;
    private final Connection proxy;
    private boolean hasUncommittedWork;

    private FencedConnection(Connection target, FenceRow row) {
        this.target = target;
        this.row = row;
        this.proxy = (Connection) proxy(Connection.class, (_, method, arguments) -> onConnection(method, arguments));
    }

    /** Claims the database before the caller can read it. One DataSource may pass on the connections of another. */
    static Connection of(Connection target, FenceRow row) throws SQLException {
        try {
            if (target.isWrapperFor(FencedConnection.class) || target.isReadOnly()) {
                return target;
            }
            row.claim(target);
            return new FencedConnection(target, row).proxy;
        } catch (SQLException | RuntimeException e) {
            try (target) {
                throw e;
            }
        }
    }

    private @Nullable Object onConnection(Method method, @Nullable Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "commit" -> {
                commit();
                return null;
            }
            case "isWrapperFor" -> {
                if (arguments[0] == FencedConnection.class) {
                    return true;
                }
            }
            case "setAutoCommit" -> {
                if (hasUncommittedWork && Objects.equals(arguments[0], true)) {
                    commit(); // Otherwise the driver would.
                }
            }
            default -> {}
        }
        Object result = AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
        if (method.getName().equals("rollback") && method.getParameterCount() == 0) {
            hasUncommittedWork = false;
        }
        return result instanceof Statement statement
                ? proxy(method.getReturnType(), (_, called, values) -> onStatement(statement, called, values))
                : result;
    }

    private @Nullable Object onStatement(Statement statement, Method method, @Nullable Object[] arguments)
            throws Throwable {
        if (method.getName().equals("getConnection")) {
            return proxy;
        }
        if (method.getName().startsWith("execute")) {
            if (target.getAutoCommit()) {
                return executeInTransaction(statement, method, arguments);
            }
            hasUncommittedWork = true;
        }
        return AopUtils.invokeJoinpointUsingReflection(statement, method, arguments);
    }

    private @Nullable Object executeInTransaction(Statement statement, Method method, @Nullable Object[] arguments)
            throws Throwable {
        statement.setFetchSize(0); // The commit would close a cursor.
        target.setAutoCommit(false);
        try (AutoCloseable _ = this::returnToAutoCommit) {
            hasUncommittedWork = true;
            Object result = AopUtils.invokeJoinpointUsingReflection(statement, method, arguments);
            commit();
            return result;
        }
    }

    private void returnToAutoCommit() throws SQLException {
        rollBackUncommittedWork();
        target.setAutoCommit(true);
    }

    private void commit() throws Exception {
        hasUncommittedWork = true;
        try (AutoCloseable _ = this::rollBackUncommittedWork) {
            row.commit(target);
            hasUncommittedWork = false;
        }
    }

    private void rollBackUncommittedWork() throws SQLException {
        if (hasUncommittedWork) {
            target.rollback();
            hasUncommittedWork = false;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private static Object proxy(Class<?> type, InvocationHandler handler) {
        return Proxy.newProxyInstance(
                FencedConnection.class.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> method.getName().equals("equals")
                        ? (Object) (self == arguments[0])
                        : handler.invoke(self, method, arguments));
    }
}
