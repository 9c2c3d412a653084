package io.reactorraft.spring.boot;

/** For the tests that still have a case for Jackson 2. */
public final class Boot {
    private Boot() {}

    /** Chooses for Spring Boot 4. */
    public static <T> T either(T inBoot3, T inBoot4) {
        return inBoot4;
    }
}
