package io.reactorraft;

/**
 * Constants that the build fills in. They are code, because a file in the jar would have to be read on the thread of
 * whoever asks first. They are methods, because the compiler copies constants into their callers, where an incremental
 * build leaves old values behind.
 */
final class BuildFacts {
    private BuildFacts() {}

    static String version() {
        return "${project.version}";
    }

    /** The commit of the clone. It is empty if the sources are no clone, or if Git is not installed. */
    static String checkedOut() {
        return "${git.commit}";
    }

    /** Git replaces this text by the commit when it packs the sources into an archive: see {@code .gitattributes}. */
    static String archived() {
        return "$Format:%H$";
    }
}
