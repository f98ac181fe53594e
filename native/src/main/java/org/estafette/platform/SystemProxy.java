package org.estafette.platform;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The proxy for HTTPS in the settings of macOS or Windows. Java's own switch for these would also
 * send a run's connections there.
 *
 * @param address such as {@code proxy.example:8080}
 * @param exceptions the hosts and domains that are reached directly
 */
public record SystemProxy(String address, List<String> exceptions) {
  private static final String WINDOWS_KEY =
      "HKCU\\Software\\Microsoft\\Windows\\CurrentVersion\\Internet Settings";

  /**
   * @param outputOf runs a command and returns its lines
   */
  static Optional<SystemProxy> of(Platform.Os os, Function<List<String>, List<String>> outputOf) {
    if (os == Platform.Os.MACOS) {
      return ofMac(outputOf.apply(List.of("scutil", "--proxy")));
    }
    return os == Platform.Os.WINDOWS
        ? ofWindows(outputOf.apply(List.of("reg", "query", WINDOWS_KEY)))
        : Optional.empty();
  }

  private static Optional<SystemProxy> ofMac(List<String> lines) {
    Map<String, String> values = new HashMap<>();
    List<String> exceptions = new ArrayList<>();
    for (String line : lines) {
      String[] sides = line.strip().split(" : ", 2);
      if (sides.length == 2 && sides[0].matches("[0-9]+")) {
        exceptions.add(sides[1]);
      } else if (sides.length == 2) {
        values.putIfAbsent(sides[0], sides[1]);
      }
    }
    if (!"1".equals(values.get("HTTPSEnable")) || !values.containsKey("HTTPSProxy")) {
      return Optional.empty();
    }
    String address = values.get("HTTPSProxy") + ":" + values.getOrDefault("HTTPSPort", "80");
    return Optional.of(new SystemProxy(address, exceptions));
  }

  private static Optional<SystemProxy> ofWindows(List<String> lines) {
    Map<String, String> values = new HashMap<>();
    for (String line : lines) {
      String[] sides = line.strip().split("\\s+REG_\\w+\\s+", 2);
      values.put(sides[0], sides.length == 2 ? sides[1] : "");
    }
    if (!"0x1".equals(values.get("ProxyEnable"))) {
      return Optional.empty();
    }
    // One address for all protocols, or a list such as "http=a:80;https=b:80".
    return entries(values.getOrDefault("ProxyServer", "")).stream()
        .map(entry -> entry.replaceFirst("^https=", ""))
        .filter(entry -> !entry.contains("="))
        .findFirst()
        .map(
            address -> new SystemProxy(address, entries(values.getOrDefault("ProxyOverride", ""))));
  }

  private static List<String> entries(String list) {
    return list.isBlank() ? List.of() : List.of(list.strip().split("[;\\s]+"));
  }
}
