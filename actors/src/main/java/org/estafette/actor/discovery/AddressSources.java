package org.estafette.actor.discovery;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.estafette.training.config.setting.ConfigException;

/** Parses {@code --join} and {@code cluster.join}. */
public final class AddressSources {
  private static final String EXPECTED =
      " (expected HOST:PORT[,HOST:PORT…] as `estafette train` prints it, file:PATH, dns:NAME[:PORT]"
          + " or kubernetes:LABEL-SELECTOR)";

  private AddressSources() {}

  /**
   * @param akka configuration of this node, whose {@code akka} section may have settings for DNS
   * @throws ConfigException if it has none of the valid forms
   */
  public static AddressSource parse(String text, Config akka) {
    if (text.startsWith("file:") && text.length() > 5) {
      return new SeedFile(Path.of(text.substring(5)));
    }
    if (text.startsWith("dns:") && text.length() > 4) {
      return DnsLookup.of(text, akka);
    }
    if (text.startsWith("kubernetes:") && text.length() > 11) {
      return new KubernetesLookup(text.substring(11), KubernetesLookup.ACCOUNT, System.getenv());
    }
    return new SeedList(text, addresses(text));
  }

  /** Checks the form of the text without any lookup. */
  public static void check(String text) {
    if (!text.matches("(file|dns|kubernetes):.+")) {
      addresses(text);
    } else if (text.startsWith("dns:")) {
      DnsLookup.of(text, ConfigFactory.empty());
    }
  }

  private static List<HostPort> addresses(String text) {
    List<HostPort> all = new ArrayList<>();
    for (String one : text.split(",", -1)) {
      all.add(
          HostPort.parse(one.strip())
              .orElseThrow(() ->
                  new ConfigException("--join " + text + ": " + notAnAddress(one) + EXPECTED)));
    }
    return List.copyOf(all);
  }

  private static String notAnAddress(String one) {
    return "\"" + one.strip() + "\" is not an address";
  }

  private record SeedList(String text, List<HostPort> addresses) implements AddressSource {
    @Override
    public List<HostPort> lookUp() {
      return addresses;
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
