package io.reactorraft.server.http;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The media types of a request's {@code Accept} header (RFC 9110, 12.5.1). Parts that cannot be parsed are ignored. */
final class Accept {

    /** Also with no digit before the point, as the JDK's own client writes it. */
    private static final Pattern QUALITY = Pattern.compile("0(\\.[0-9]*)?|1(\\.0*)?|\\.[0-9]+");

    /** A range of media types that a client accepts, with a preference from 0 to 1. */
    record MediaRange(String type, String subtype, double quality) implements Comparable<MediaRange> {
        private static final MediaRange NONE = new MediaRange("", "", 0);

        boolean matches(String wantedType, String wantedSubtype) {
            return (type.equals("*") || type.equals(wantedType))
                    && (subtype.equals("*") || subtype.equals(wantedSubtype) || subtype.equals("*+" + wantedSubtype));
        }

        /** 0 for a wildcard, 2 for a type that is named. */
        int precision() {
            return (type.equals("*") ? 0 : 1) + (subtype.equals("*") ? 0 : 1);
        }

        /** A type that is named counts more than one that a wildcard lets in. */
        @Override
        public int compareTo(MediaRange other) {
            int byQuality = Double.compare(quality, other.quality);
            return byQuality != 0 ? byQuality : Integer.compare(precision(), other.precision());
        }
    }

    private final List<MediaRange> ranges = new ArrayList<>();

    /** What the lines of an {@code Accept} say. */
    Accept(List<String> lines) {
        QuotedText.split(String.join(",", lines).toLowerCase(Locale.ROOT), ',').forEach(this::add);
    }

    private void add(String range) {
        List<String> parts = QuotedText.split(range, ';');
        String mediaType = parts.isEmpty() ? "" : parts.get(0);
        int slash = mediaType.indexOf('/');
        if (slash > 0) {
            ranges.add(new MediaRange(mediaType.substring(0, slash), mediaType.substring(slash + 1), quality(parts)));
        }
    }

    private static double quality(List<String> parts) {
        for (String parameter : parts.subList(1, parts.size())) {
            if (parameter.startsWith("q=")) {
                String value = parameter.substring(2).trim();
                return QUALITY.matcher(value).matches() ? Double.parseDouble(value) : 0;
            }
        }
        return 1;
    }

    /** Whether anything was asked for; a client that says nothing takes anything. */
    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** How much the media type is wanted; the most precise range counts. */
    MediaRange wish(String type, String subtype) {
        return ranges.stream()
                .filter(range -> range.matches(type, subtype))
                .max(Comparator.comparingInt(MediaRange::precision))
                .orElse(MediaRange.NONE);
    }
}
