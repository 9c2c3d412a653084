package io.reactorraft.rsocket.internal.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/**
 * The names and addresses for which a certificate was issued.
 *
 * @param hosts the DNS names among its subject alternative names, which may contain a wildcard
 * @param addresses the IP addresses among its subject alternative names
 * @param commonNames the common names of its subject, usually one
 */
public record CertificateNames(List<String> hosts, List<String> addresses, List<String> commonNames) {

    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /** Reads the names of a certificate. All lists are empty if the certificate cannot be parsed. */
    public static CertificateNames of(X509Certificate certificate) {
        List<String> hosts = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        List<String> commonNames = new ArrayList<>();
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            if (alternatives != null) {
                for (List<?> alternative : alternatives) {
                    Object type = alternative.get(0);
                    if (type.equals(DNS_NAME)) {
                        hosts.add(String.valueOf(alternative.get(1)));
                    } else if (type.equals(IP_ADDRESS)) {
                        addresses.add(String.valueOf(alternative.get(1)));
                    }
                }
            }
            for (Rdn rdn : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (rdn.getType().equalsIgnoreCase("CN")) {
                    commonNames.add(String.valueOf(rdn.getValue()));
                }
            }
        } catch (CertificateParsingException | InvalidNameException garbled) {
            return new CertificateNames(List.of(), List.of(), List.of());
        }
        return new CertificateNames(List.copyOf(hosts), List.copyOf(addresses), List.copyOf(commonNames));
    }

    /** Whether any name matches the member id, exactly or by wildcard. An id is not a host name, so the common name counts too. */
    public boolean coverId(String id) {
        return all().anyMatch(id::equals) || all().anyMatch(name -> isWildcardFor(name, id));
    }

    /**
     * Whether the certificate is valid for the host name or IP address under RFC 9525. The common name is ignored, and a wildcard matches
     * exactly one label: {@code *.example.com} matches {@code x.example.com}.
     */
    public boolean coverHost(String host) {
        // Avoid NetUtil in the common cases. Loading it starts the logging and lists the network interfaces, which
        // slows down short-lived programs.
        if (addresses.contains(host)) {
            return true;
        }
        boolean mayBeAddress = host.contains(":") || host.matches("[0-9.]+");
        byte[] address = mayBeAddress ? NetUtil.createByteArrayFromIpAddressString(host) : null;
        if (address != null) {
            return addresses.stream()
                    .anyMatch(each -> Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(each)));
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        return hosts.stream().anyMatch(each -> each.equalsIgnoreCase(name) || isWildcardFor(each, name));
    }

    /** Like {@link #coverHost}, but also accepts a match of the common name. */
    public boolean coverHostByAnyName(String host) {
        return coverHost(host) || all().anyMatch(name -> name.equalsIgnoreCase(host) || isWildcardFor(name, host));
    }

    public boolean isEmpty() {
        return all().findAny().isEmpty();
    }

    private Stream<String> all() {
        return Stream.of(hosts, addresses, commonNames).flatMap(List::stream);
    }

    private static boolean isWildcardFor(String name, String asked) {
        int dot = asked.indexOf('.');
        return dot > 0 && name.equalsIgnoreCase("*" + asked.substring(dot));
    }

    @Override
    public String toString() {
        return all().distinct().toList().toString();
    }
}
