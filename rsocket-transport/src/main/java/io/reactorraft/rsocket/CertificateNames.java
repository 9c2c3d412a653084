package io.reactorraft.rsocket;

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
 * @param hosts its alternative names that are names of hosts, perhaps with a wildcard
 * @param addresses its alternative names that are IP addresses
 * @param commonNames of its subject; one, as a rule
 */
public record CertificateNames(List<String> hosts, List<String> addresses, List<String> commonNames) {

    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    /** The names of this certificate; one that cannot be read names nobody. */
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

    /** Whether it names the id of a member, as it is written. An id is no host, so the common name counts. */
    boolean coverId(String id) {
        return all().anyMatch(id::equals) || all().anyMatch(name -> isWildcardFor(name, id));
    }

    /**
     * Whether it names the host or the IP address, as RFC 9525 has it: the common name does not count, and {@code *.example.com}
     * names each {@code x.example.com} and nothing else.
     */
    public boolean coverHost(String host) {
        // NetUtil starts the logging and lists the network interfaces, which is slow for a short program. The usual
        // cases avoid it.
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

    /** As release 0.1 judged: the common name may name the host, too. */
    boolean coverHostByAnyName(String host) {
        return coverHost(host) || all().anyMatch(name -> name.equalsIgnoreCase(host) || isWildcardFor(name, host));
    }

    private Stream<String> all() {
        return Stream.of(hosts, addresses, commonNames).flatMap(List::stream);
    }

    private static boolean isWildcardFor(String name, String asked) {
        int dot = asked.indexOf('.');
        return dot > 0 && name.equalsIgnoreCase("*" + asked.substring(dot));
    }

    /** Everything that it names. */
    @Override
    public String toString() {
        return all().distinct().toList().toString();
    }
}
