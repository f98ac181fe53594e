package org.estafette.actor.module;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.estafette.actor.host.HostInfo;
import org.estafette.algorithm.path.modules.ModulePlacement;
import org.estafette.cache.Sizes;
import org.estafette.notice.Texts;

/**
 * Which server holds which modules.
 *
 * @param held the modules of each server that has any
 */
record ModuleMap(ModulePlacement placement, Map<HostInfo, List<Integer>> held) {
  /**
   * Uses as many servers as are wanted, those with most memory first, and more only if the modules
   * do not fit otherwise. Empty if they do not fit on all.
   */
  static Optional<ModuleMap> of(
      ModulePlacement placement, Collection<HostInfo> servers, int wanted) {
    List<HostInfo> largestFirst = new ArrayList<>(servers);
    largestFirst.sort(Comparator.comparingLong(ModuleMap::memory).reversed());
    for (int count = Math.min(wanted, servers.size()); count <= servers.size(); count++) {
      List<HostInfo> chosen =
          largestFirst.stream().limit(count).sorted(Comparator.comparing(HostInfo::key)).toList();
      var places = placement.place(chosen.stream().map(ModuleMap::memory).toList());
      if (places.isPresent()) {
        Map<HostInfo, List<Integer>> held = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
          held.put(chosen.get(i), places.get().get(i));
        }
        held.values().removeIf(List::isEmpty);
        return Optional.of(new ModuleMap(placement, held));
      }
    }
    return Optional.empty();
  }

  static long memory(HostInfo server) {
    return server.offer().memoryBytes();
  }

  /** A server's key and machine. */
  static String name(HostInfo server) {
    return server.key() + " (" + server.facts().host() + ")";
  }

  /** The number of each module's server. */
  List<Integer> hosts() {
    Integer[] hosts = new Integer[placement.plan().shape().modules()];
    held.forEach((server, modules) -> modules.forEach(module -> hosts[module] = server.number()));
    return List.of(hosts);
  }

  /** The modules of a server, by name. */
  String modulesOf(HostInfo server) {
    return held.getOrDefault(server, List.of()).stream()
        .map(placement.plan().shape()::name)
        .collect(Collectors.joining(", "));
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    held.forEach((server, modules) ->
        lines.add(
            Texts.format(
                "%s holds %s: at most %s of its %s",
                name(server),
                modulesOf(server),
                Sizes.bytes(placement.bytes(modules)),
                Sizes.bytes(memory(server)))));
    return lines;
  }
}
