package io.reactorraft.rsocket.internal.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;

/**
 * Values of ASN.1 in DER (X.690), as far as certificates need them. The JDK reads certificates and has no public way to write them.
 */
final class Der {

    /** Two digits of the year stand for 1950 to 2049 (RFC 5280, 4.1.2.5). */
    private static final Instant LONG_YEARS = Instant.parse("2050-01-01T00:00:00Z");

    private static final DateTimeFormatter UTC_TIME =
            DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final DateTimeFormatter GENERALIZED_TIME =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    private Der() {}

    /** Any value: its tag, its length, and its content. */
    static byte[] value(int tag, byte[]... parts) {
        byte[] content = joined(parts);
        byte[] length = BigInteger.valueOf(content.length).toByteArray(); // a first bit that is set has a 0 before it
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(tag);
        if (content.length < 0x80) {
            value.write(content.length);
        } else {
            int from = length[0] == 0 ? 1 : 0;
            value.write(0x80 | (length.length - from));
            value.write(length, from, length.length - from);
        }
        value.writeBytes(content);
        return value.toByteArray();
    }

    static byte[] joined(byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    static byte[] sequence(byte[]... parts) {
        return value(0x30, parts);
    }

    static byte[] integer(BigInteger number) {
        return value(0x02, number.toByteArray());
    }

    static byte[] isTrue() {
        return value(0x01, new byte[] {(byte) 0xFF});
    }

    static byte[] octets(byte[]... parts) {
        return value(0x04, parts);
    }

    /** Bits of which the last {@code unused} do not count. */
    static byte[] bits(int unused, byte[] bytes) {
        return value(0x03, new byte[] {(byte) unused}, bytes);
    }

    /** An object identifier, encoded already. */
    static byte[] identifier(String hex) {
        return value(0x06, HexFormat.of().parseHex(hex));
    }

    /** What the context says by its tag; {@code constructed} where there are values inside. */
    static byte[] tagged(int number, boolean constructed, byte[]... parts) {
        return value((constructed ? 0xA0 : 0x80) | number, parts);
    }

    static byte[] time(Instant instant) {
        boolean utc = instant.isBefore(LONG_YEARS);
        String text = (utc ? UTC_TIME : GENERALIZED_TIME).format(instant);
        return value(utc ? 0x17 : 0x18, text.getBytes(StandardCharsets.US_ASCII));
    }
}
