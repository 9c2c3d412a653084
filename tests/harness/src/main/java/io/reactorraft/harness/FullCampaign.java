package io.reactorraft.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;

/** A campaign that the sample in CI leaves out. Another test must cover its behaviour there. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("campaign")
@EnabledIf(value = "io.reactorraft.harness.Campaigns#areFull", disabledReason = "runs only in the full campaigns")
public @interface FullCampaign {}
