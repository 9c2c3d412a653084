package io.reactorraft.testkit.internal.replay;

import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The agent of a child JVM, which makes classes use {@link ClockAndOrder}. It changes no instruction: in the constant pool (JVMS §4.4), it only
 * replaces the class that a reference names. So it needs no library, and the version of a class file does not matter.
 *
 * <p>It runs while classes are being loaded, so it avoids lambdas and string concatenation, which load classes themselves.
 */
public final class RedirectingAgent implements ClassFileTransformer {
    static final String REPLACEMENT = "io/reactorraft/testkit/internal/replay/ClockAndOrder";

    /** Pairs of a class and its member. */
    private static final String[][] REPLACED = {
        {"java/lang/System", "currentTimeMillis"},
        {"jdk/internal/misc/VM", "getNanoTimeAdjustment"},
        {"java/util/ImmutableCollections", "SALT32L"},
        {"java/util/ImmutableCollections", "REVERSE"}
    };

    /** The rest of the JDK keeps the machine's clock, for its timers. */
    private static final String[] CHANGED_IN_JDK = {
        "java/time/",
        "java/util/Date",
        "java/util/GregorianCalendar",
        "sun/util/locale/provider/CalendarProviderImpl",
        "java/util/ImmutableCollections$"
    };

    private static final int UTF8 = 1;
    private static final int LONG = 5;
    private static final int DOUBLE = 6;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int COUNT_AT = 8;

    /** The bytes that follow the tag of a constant, by that tag. */
    private static final int[] SIZES = {0, 2, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};

    private static volatile @Nullable Instrumentation jvm;

    private RedirectingAgent() {}

    public static void premain(@Nullable String options, Instrumentation instrumentation)
            throws UnmodifiableClassException {
        jvm = instrumentation;
        ClockAndOrder.REVERSE = false; // it must be loaded before the first iteration needs it
        instrumentation.addTransformer(new RedirectingAgent(), true);
        for (Class<?> loaded : instrumentation.getAllLoadedClasses()) {
            if (isChangedInJdk(loaded.getName().replace('.', '/')) && instrumentation.isModifiableClass(loaded)) {
                instrumentation.retransformClasses(loaded);
            }
        }
    }

    /** The names of all enums that this JVM has loaded. */
    static List<String> enums() {
        Class<?>[] loaded = Objects.requireNonNull(jvm).getAllLoadedClasses();
        return Arrays.stream(loaded)
                .filter(Class::isEnum)
                .map(Class::getName)
                .sorted()
                .toList();
    }

    private static boolean isChangedInJdk(String name) {
        for (String prefix : CHANGED_IN_JDK) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public byte @Nullable [] transform(
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> redefined,
            @Nullable ProtectionDomain domain,
            byte[] classFile) {
        return loader != null || (name != null && isChangedInJdk(name)) ? redirected(classFile) : null;
    }

    /** Null if the class uses nothing that is replaced. */
    private static byte @Nullable [] redirected(byte[] classFile) {
        ByteBuffer file = ByteBuffer.wrap(classFile.clone());
        int count = file.getChar(COUNT_AT);
        int[] places = new int[count];
        int end = COUNT_AT + 2;
        int constant = 1;
        while (constant < count) {
            int tag = file.get(end);
            places[constant] = end;
            end += 1 + SIZES[tag] + (tag == UTF8 ? file.getChar(end + 1) : 0);
            constant += tag == LONG || tag == DOUBLE ? 2 : 1;
        }
        boolean isChanged = false;
        for (int place : places) {
            if ((file.get(place) == FIELD || file.get(place) == METHOD)
                    && isReplaced(nameAt(file, places, place + 1), nameAt(file, places, place + 3))) {
                file.putChar(place + 1, (char) (count + 1));
                isChanged = true;
            }
        }
        if (!isChanged) {
            return null;
        }
        byte[] replacement = REPLACEMENT.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(classFile.length + 3 + replacement.length + 3)
                .put(file.array(), 0, end)
                .putChar(COUNT_AT, (char) (count + 2))
                .put((byte) UTF8)
                .putChar((char) replacement.length)
                .put(replacement)
                .put((byte) CLASS)
                .putChar((char) count)
                .put(file.array(), end, classFile.length - end)
                .array();
    }

    /** A class and a member both begin with the number of their name. */
    private static String nameAt(ByteBuffer file, int[] places, int reference) {
        int name = places[file.getChar(places[file.getChar(reference)] + 1)];
        return new String(file.array(), file.arrayOffset() + name + 3, file.getChar(name + 1), StandardCharsets.UTF_8);
    }

    private static boolean isReplaced(String owner, String member) {
        for (String[] replaced : REPLACED) {
            if (replaced[0].equals(owner) && replaced[1].equals(member)) {
                return true;
            }
        }
        return false;
    }
}
