/**
 * The form that the application has chosen: fixed members, discovery, a group of one, or a client of servers. Begin
 * with {@code Form}. The conditions of the configurations ask for the form, and {@code Instance} shows it to beans that
 * work in every form.
 */
@NullMarked
package io.reactorraft.spring.boot.internal.form;

import org.jspecify.annotations.NullMarked;
