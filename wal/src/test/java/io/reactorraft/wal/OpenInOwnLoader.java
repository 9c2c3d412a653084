package io.reactorraft.wal;

import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/** Opens a log with classes that a loader of their own loaded, as those of an executable jar are. */
public final class OpenInOwnLoader {
    private OpenInOwnLoader() {}

    public static void main(String[] directory) throws Exception {
        try (URLClassLoader loader = loader()) {
            System.out.println(open(loader, directory[0]));
        }
    }

    /** A loader that shares no class of the class path with the one that runs this. */
    public static URLClassLoader loader() throws Exception {
        String[] path = System.getProperty("java.class.path").split(File.pathSeparator, -1);
        URL[] urls = new URL[path.length];
        for (int i = 0; i < path.length; i++) {
            urls[i] = Path.of(path[i]).toUri().toURL();
        }
        return new URLClassLoader(urls, ClassLoader.getPlatformClassLoader());
    }

    /** Runs {@link OpenElsewhere} as that loader has it. */
    public static String open(ClassLoader loader, String directory) throws Exception {
        var program = loader.loadClass(OpenElsewhere.class.getName()).getDeclaredMethod("open", String.class);
        program.setAccessible(true);
        return String.valueOf(program.invoke(null, directory));
    }
}
