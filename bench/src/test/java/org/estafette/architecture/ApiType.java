package org.estafette.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A type of the API, as facts that have to stay true. In a list, a type is a line, and below it
 * each member with its descriptor. The facts follow behind bars:
 *
 * <pre>
 * org.estafette.algorithm.outer.OuterRule | extendable | interface | public
 *   abstract keepsBuffer()Z | not final | public | throws()
 * </pre>
 *
 * @param members the facts of each
 * @param abstracts the members that a subtype has to implement
 */
record ApiType(
    String name, Set<String> facts, Map<String, Set<String>> members, Set<String> abstracts) {
  /** Code in other packages can implement or extend the type. */
  static final String EXTENDABLE = "extendable";

  private static final String BAR = " | ";
  private static final String ABSTRACT = "abstract ";

  static List<ApiType> read(List<String> lines) {
    List<ApiType> types = new ArrayList<>();
    for (String line : lines) {
      List<String> parts = List.of(line.strip().split(" \\| "));
      String first = parts.getFirst();
      Set<String> facts = new TreeSet<>(parts.subList(1, parts.size()));
      if (line.startsWith(" ")) {
        String member = first.replaceFirst("^" + ABSTRACT, "");
        types.getLast().members.put(member, facts);
        if (first.startsWith(ABSTRACT)) {
          types.getLast().abstracts.add(member);
        }
      } else {
        // The oldest list has "open class NAME : SUPERTYPE, SUPERTYPE" instead.
        List<String> sides = List.of(first.split(" : |, "));
        List<String> words = List.of(sides.getFirst().split(" "));
        facts.addAll(words.subList(0, words.size() - 1));
        sides.stream().skip(1).forEach(above -> facts.add("is " + above));
        types.add(new ApiType(words.getLast(), facts, new TreeMap<>(), new TreeSet<>()));
      }
    }
    return types;
  }

  Stream<String> lines() {
    return Stream.concat(
        Stream.of(line(name, facts)),
        members.keySet().stream()
            .map(m -> line("  " + (abstracts.contains(m) ? ABSTRACT : "") + m, members.get(m))));
  }

  private static String line(String subject, Set<String> facts) {
    return facts.isEmpty() ? subject : subject + BAR + String.join(BAR, facts);
  }

  /** What code that was written for this type would miss in a later version of it. */
  List<String> brokenBy(ApiType now) {
    List<String> broken = new ArrayList<>(lost(name, facts, now.facts));
    members.forEach((member, held) -> {
      if (now.members.containsKey(member)) {
        broken.addAll(lost(name + ": " + member, held, now.members.get(member)));
      } else {
        broken.add(name + ": " + member + " is gone");
      }
    });
    if (facts.contains(EXTENDABLE)) {
      now.abstracts.stream()
          .filter(member -> !abstracts.contains(member))
          .forEach(member -> broken.add(name + ": " + member + " needs a default implementation"));
    }
    return broken;
  }

  private static List<String> lost(String subject, Set<String> held, Set<String> now) {
    return held.stream()
        .filter(fact -> !now.contains(fact))
        .map(fact -> subject + " has lost \"" + fact + "\" (now: " + String.join(BAR, now) + ")")
        .toList();
  }
}
