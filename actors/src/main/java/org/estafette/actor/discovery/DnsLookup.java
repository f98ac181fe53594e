package org.estafette.actor.discovery;

import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.estafette.notice.Texts;
import org.estafette.training.config.setting.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Looks up a name in DNS: with a given port its addresses, otherwise its SRV records, which contain
 * ports, or without these its addresses with the default port.
 */
final class DnsLookup implements AddressSource {
  private static final Pattern FORM = Pattern.compile("dns:([A-Za-z0-9._-]+)(?::([0-9]{1,5}))?");
  private static final Pattern SERVICE = Pattern.compile("_([^.]+)\\._([^.]+)\\.(.+)");

  private final String text;
  private final String name;
  private final int port;
  private final Config node;
  private @Nullable AkkaDiscovery discovery;

  private DnsLookup(String text, String name, int port, Config node) {
    this.text = text;
    this.name = name;
    this.port = port;
    this.node = node;
  }

  static DnsLookup of(String text, Config node) {
    Matcher m = FORM.matcher(text);
    int port = m.matches() && m.group(2) != null ? Integer.parseInt(m.group(2)) : 0;
    if (!m.matches() || port > 65535 || (m.group(2) != null && port == 0)) {
      throw new ConfigException("--join " + text + " (expected dns:NAME or dns:NAME:PORT)");
    }
    return new DnsLookup(text, m.group(1), port, node);
  }

  @Override
  public List<HostPort> lookUp() throws LookupException {
    if (port > 0) {
      return addresses(port);
    }
    Matcher service = SERVICE.matcher(name);
    if (service.matches()) {
      List<HostPort> found = services(service.group(3), service.group(1), service.group(2));
      if (found.isEmpty()) {
        throw new LookupException(
            Texts.format(
                "DNS has no SRV record %s (expected one per node; check with `dig SRV %s`)",
                name, name));
      }
      return found;
    }
    List<HostPort> found = services(name, "estafette", "tcp");
    return found.isEmpty() ? addresses(HostPort.DEFAULT_PORT) : found;
  }

  private List<HostPort> addresses(int port) throws LookupException {
    TreeSet<HostPort> all = new TreeSet<>();
    try {
      for (InetAddress address : InetAddress.getAllByName(name)) {
        all.add(new HostPort(address.getHostAddress(), port));
      }
    } catch (UnknownHostException e) {
      throw new LookupException(
          Texts.format(
              "the name %s does not resolve; check with `getent hosts %s` (in Kubernetes, a"
                  + " headless service resolves once one of its pods is running)",
              name, name));
    }
    return List.copyOf(all);
  }

  /** Empty if DNS has none or does not answer; the caller then looks up addresses. */
  private List<HostPort> services(String of, String service, String protocol) {
    if (discovery == null) {
      discovery = new AkkaDiscovery(node);
    }
    TreeSet<HostPort> all = new TreeSet<>();
    for (ServiceDiscovery.ResolvedTarget target :
        discovery.lookUp(Lookup.create(of).withPortName(service).withProtocol(protocol))) {
      target
          .getPort()
          .ifPresent(p -> all.add(new HostPort(target.host().replaceFirst("\\.$", ""), (int) p)));
    }
    return List.copyOf(all);
  }

  @Override
  public void close() {
    if (discovery != null) {
      discovery.close();
    }
  }

  @Override
  public String toString() {
    return text;
  }
}
