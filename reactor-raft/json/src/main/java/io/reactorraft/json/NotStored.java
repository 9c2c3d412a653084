package io.reactorraft.json;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonIgnore;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a record component or field that is no part of the stored value, such as a cache. It is like {@code transient}, which a record
 * component cannot be. The value is not written, also not by the mapper of your web layer, and is null, zero or false after a restore,
 * unless the constructor computes it again. So {@code apply} must not depend on it.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.ANNOTATION_TYPE})
@JacksonAnnotationsInside
@JsonIgnore
public @interface NotStored {}
