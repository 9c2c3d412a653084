package io.reactorraft.rsocket.internal.tls;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the errors of Java's TLS and of BoringSSL into readable messages. */
public final class TlsReasons {

    private static final int MAX_LENGTH = 120;

    /** Matches a TLS alert in the error messages of both Java and BoringSSL. */
    private static final Pattern ALERT =
            Pattern.compile("(?:Received fatal alert: |(?:SSLV3|TLSV1)_ALERT_|TLSV1_(?=CERTIFICATE))(\\w+)");

    private TlsReasons() {}

    /** Describes the problem with the remote side, as far as the error reveals it. */
    public static String reason(Throwable error) {
        String message = "";
        for (Throwable each = error; each != null; each = each.getCause()) {
            switch (each) {
                case NotSslRecordException _ -> {
                    return "it does not speak TLS";
                }
                case CertificateExpiredException _ -> {
                    return "its certificate has expired: " + each.getMessage();
                }
                case CertificateNotYetValidException _ -> {
                    return "its certificate is not valid yet, by this machine's clock: " + each.getMessage();
                }
                default -> message = each.getMessage() == null ? message : each.getMessage();
            }
        }
        Matcher alert = ALERT.matcher(message);
        if (alert.find()) {
            String name = alert.group(1).toLowerCase(Locale.ROOT);
            return name.matches(".*(certificate|unknown_ca).*")
                    ? "it does not accept our certificate (" + name + ")"
                    : "it ended the handshake (" + name + ")";
        }
        if (message.matches("(?s).*(valid certification path|trust anchor|[Ss]ignature check failed).*")) {
            return "no authority that we trust has issued its certificate";
        }
        if (message.startsWith("Insufficient buffer remaining for AEAD")) { // the peer sent an unencrypted alert
            return "it ended the handshake";
        }
        if (message.matches("Empty \\w+ certificate chain")) {
            return "it shows no certificate";
        }
        return message.length() <= MAX_LENGTH ? message : message.substring(0, MAX_LENGTH);
    }
}
