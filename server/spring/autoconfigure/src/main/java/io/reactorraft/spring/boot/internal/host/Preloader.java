package io.reactorraft.spring.boot.internal.host;

import io.reactorraft.proto.Raft;
import io.reactorraft.spring.boot.internal.form.Form;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;
import org.springframework.core.io.ClassPathResource;

/**
 * Loads and verifies the classes of a node on a thread of its own, while Spring reads the configuration. That is most of the work of
 * building a node. Only Protobuf's descriptors are initialised, so nothing is opened, and no setting is read too early.
 */
final class Preloader implements Runnable {
    private static final AtomicBoolean HAS_BEGUN = new AtomicBoolean();

    private final Set<Class<?>> loaded = new HashSet<>();
    private final Form form;

    Preloader(Form form) {
        this.form = form;
    }

    /** Once in a process, and not on a single core. */
    static void begin(Form form) {
        if (form != Form.SERVERS
                && Runtime.getRuntime().availableProcessors() > 1
                && HAS_BEGUN.compareAndSet(false, true)) {
            Thread thread = new Thread(new Preloader(form), "raft-preload");
            thread.setDaemon(true);
            thread.start();
        }
    }

    @Override
    public void run() {
        try {
            loadAll();
        } catch (IOException | ClassNotFoundException | LinkageError failed) {
            LoggerFactory.getLogger(Preloader.class).debug("The node loads its classes itself", failed);
        }
    }

    /** Answers the classes. */
    Set<Class<?>> loadAll() throws IOException, ClassNotFoundException {
        loadList("node");
        var unused = Raft.getDescriptor();
        if (form != Form.STANDALONE) {
            loadList("log");
            loadList("transport");
        }
        return loaded;
    }

    /** Each module lists its own classes. */
    private void loadList(String module) throws IOException, ClassNotFoundException {
        String list = new ClassPathResource("/META-INF/reactor-raft/preload-" + module, Preloader.class)
                .getContentAsString(StandardCharsets.UTF_8);
        for (String name : list.lines().filter(line -> !line.startsWith("#")).toList()) {
            load(Class.forName(name, false, Preloader.class.getClassLoader()));
        }
    }

    private void load(Class<?> type) {
        if (loaded.add(type)) {
            for (Field field : type.getDeclaredFields()) { // the call verifies the class
                String name = field.getType().getName();
                if (Modifier.isFinal(field.getModifiers())
                        && (name.startsWith("io.reactorraft.") || name.startsWith("net.openhft."))) {
                    load(field.getType());
                }
            }
        }
    }
}
