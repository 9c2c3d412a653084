package io.reactorraft.spring.boot.internal.leader;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.springframework.util.ClassUtils;

/**
 * The calls that an object makes of its own methods, as the class files of its class and supertypes show them. Such a
 * call bypasses the proxy, so {@link LeaderOnlyMethods} refuses it if it reaches a guarded method from unguarded code.
 *
 * <p>Private methods, lambdas and anonymous classes count as a part of the methods that use them. A call through a
 * variable that holds {@code this} is not found. For one thread.
 */
final class SelfCalls {
    private final Class<?> type;

    /** The methods that work on the object, by their class, name and descriptor. */
    private final Map<ThisFlow.Call, MethodModel> bodies = new HashMap<>();

    /** The methods that are not private or overridden, by their name and descriptor. */
    private final Map<String, MethodModel> visible = new HashMap<>();

    private final Map<MethodModel, Set<MethodModel>> callees = new HashMap<>();

    private SelfCalls(Class<?> type) {
        this.type = type;
    }

    /** Reads the class files. A class without a readable file, such as a generated class, counts as making no calls. */
    static SelfCalls of(Class<?> type) {
        SelfCalls calls = new SelfCalls(type);
        Deque<Class<?>> interfaces = new ArrayDeque<>();
        for (Class<?> each = type; each != null && each != Object.class; each = each.getSuperclass()) {
            calls.read(each.getName()).ifPresent(calls::add);
            interfaces.addAll(List.of(each.getInterfaces()));
        }
        for (Set<Class<?>> seen = new HashSet<>(); !interfaces.isEmpty(); ) {
            Class<?> each = interfaces.remove();
            if (seen.add(each)) {
                calls.read(each.getName()).ifPresent(calls::add);
                interfaces.addAll(List.of(each.getInterfaces()));
            }
        }
        calls.bodies.values().forEach(method -> calls.callees.put(method, calls.calledBy(method)));
        return calls;
    }

    private Optional<ClassModel> read(String name) {
        String file = "/" + ClassUtils.convertClassNameToResourcePath(name) + ClassUtils.CLASS_FILE_SUFFIX;
        try (InputStream compiled = type.getResourceAsStream(file)) {
            return compiled == null
                    ? Optional.empty()
                    : Optional.of(ClassFile.of().parse(compiled.readAllBytes()));
        } catch (IOException unread) {
            throw new IllegalStateException("the class file of " + name + " cannot be read", unread);
        }
    }

    /** Subclasses come first, so that their methods hide those that they override. */
    private void add(ClassModel owner) {
        String name = owner.thisClass().asInternalName();
        for (MethodModel method : owner.methods()) {
            // Kotlin moves the bodies of lambdas and of suspending functions into static methods that take the object
            // first.
            boolean isStatic = method.flags().has(AccessFlag.STATIC);
            boolean takesObject = method.methodType().stringValue().startsWith("(L" + name + ";");
            if (method.code().isEmpty() || (isStatic && !takesObject)) {
                continue;
            }
            String signature =
                    method.methodName().stringValue() + method.methodType().stringValue();
            bodies.put(new ThisFlow.Call(name, signature, true), method);
            if (!isStatic && !method.flags().has(AccessFlag.PRIVATE) && !onlyPublishes(method, signature)) {
                visible.putIfAbsent(signature, method);
            }
        }
    }

    /** Whether the compiler has added the method only to make a method of a package-private superclass public. */
    private boolean onlyPublishes(MethodModel method, String signature) {
        return method.flags().has(AccessFlag.BRIDGE)
                && ThisFlow.callsOf(method, this::read).stream()
                        .anyMatch(call -> call.isExact() && call.signature().equals(signature));
    }

    private Set<MethodModel> calledBy(MethodModel method) {
        Set<MethodModel> called = new HashSet<>();
        for (ThisFlow.Call call : ThisFlow.callsOf(method, this::read)) {
            MethodModel exact = bodies.get(new ThisFlow.Call(call.owner(), call.signature(), true));
            boolean isExact = exact != null && (call.isExact() || exact.flags().has(AccessFlag.PRIVATE));
            MethodModel target = isExact ? exact : call.isExact() ? null : visible.get(call.signature());
            if (target != null) {
                called.add(target);
            }
        }
        return called;
    }

    /** Returns the names of the methods that reach the target without passing through one of the guarded methods. */
    Set<String> callersOf(Method target, Collection<Method> guarded) {
        MethodModel wanted = visible.get(signatureOf(target));
        Set<MethodModel> guards =
                guarded.stream().map(each -> visible.get(signatureOf(each))).collect(Collectors.toSet());
        Set<String> callers = new TreeSet<>();
        for (MethodModel method : bodies.values()) {
            if (isEntry(method)
                    && !guards.contains(method)
                    && reached(method, guards).contains(wanted)) {
                String name = method.methodName().stringValue();
                callers.add(name.equals("<init>") ? "the constructor" : name + "()");
            }
        }
        return callers;
    }

    /**
     * Returns whether other objects can start the method. A private method that its class never calls is for Spring to
     * call, if it has an annotation. A bridge method only leads to another method, and the proxy treats both alike.
     */
    private boolean isEntry(MethodModel method) {
        if (method.flags().has(AccessFlag.SYNTHETIC)) {
            return false;
        }
        return method.flags().has(AccessFlag.PRIVATE)
                ? method.findAttribute(Attributes.runtimeVisibleAnnotations()).isPresent()
                        && callees.values().stream().noneMatch(called -> called.contains(method))
                : visible.containsValue(method);
    }

    private Set<MethodModel> reached(MethodModel start, Set<MethodModel> guards) {
        Set<MethodModel> reached = new HashSet<>();
        Deque<MethodModel> next = new ArrayDeque<>(List.of(start));
        while (!next.isEmpty()) {
            for (MethodModel called : callees.getOrDefault(next.pop(), Set.of())) {
                if (reached.add(called) && !guards.contains(called)) {
                    next.push(called);
                }
            }
        }
        return reached;
    }

    private static String signatureOf(Method method) {
        return method.getName()
                + MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                        .descriptorString();
    }
}
