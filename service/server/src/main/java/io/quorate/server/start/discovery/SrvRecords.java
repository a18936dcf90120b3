package io.quorate.server.start.discovery;

import io.quorate.net.HostPort;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Locale;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/// Looks up SRV records in DNS, which list the hosts and ports of a service (RFC 2782).
final class SrvRecords {
  private static final String TYPE = "SRV";

  private final String url;

  /// @param url of the name server, as `dns://127.0.0.1:53`
  SrvRecords(String url) {
    this.url = url;
  }

  /// Asks the name servers of the operating system.
  static SrvRecords ofSystem() {
    return new SrvRecords("dns:");
  }

  /// The records with this name; empty if there are none. Host names are in lower case and have no
  /// dot at the end.
  ///
  /// @throws IllegalStateException if DNS does not answer
  // JNDI requires a Hashtable. Its DNS provider returns texts, and creates no objects from them.
  @SuppressWarnings({"JdkObsolete", "BanJNDI"})
  List<HostPort> named(String name) {
    Hashtable<String, String> settings = new Hashtable<>();
    settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.put(Context.PROVIDER_URL, url);
    try {
      InitialDirContext dns = new InitialDirContext(settings);
      try {
        return parse(dns.getAttributes(name, new String[] {TYPE}).get(TYPE));
      } finally {
        dns.close();
      }
    } catch (NameNotFoundException _) {
      return List.of();
    } catch (NamingException e) {
      throw new IllegalStateException(
          "DNS does not answer the query for the SRV records of %s: %s".formatted(name, e), e);
    }
  }

  private static List<HostPort> parse(@Nullable Attribute records) throws NamingException {
    List<HostPort> found = new ArrayList<>();
    if (records != null) {
      NamingEnumeration<?> values = records.getAll();
      while (values.hasMore()) {
        // priority, weight, port, host
        String[] parts = String.valueOf(values.next()).split(" ", -1);
        String host = parts[3].toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
        // A dot alone means that the domain does not have the service.
        if (!host.isEmpty()) {
          found.add(new HostPort(host, Integer.parseInt(parts[2])));
        }
      }
    }
    return found;
  }
}
