package org.estafette.training.config.faultplan;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.estafette.algorithm.PeerId;
import org.estafette.fault.Fault;
import org.estafette.fault.FaultKind;
import org.estafette.fault.PartKind;
import org.estafette.notice.Texts;
import org.estafette.training.config.key.Extensions;
import org.estafette.training.config.setting.ConfigException;
import org.estafette.training.config.setting.HoconFile;

/**
 * Converts one fault from and to text, as fault plans contain it and nodes send it to each other.
 */
public final class FaultFormat {
  /** Upper bound on a fault's duration in seconds. */
  static final double LONGEST = 1e6;

  private static final String NEVER = "never";
  private static final int LAST_PART = 1023;
  private static final List<PartKind> PARTS =
      Extensions.all(PartProvider.class).stream().map(PartProvider::kind).toList();

  private FaultFormat() {}

  /** The keys of that kind of fault, besides {@code kind} and its trigger. */
  static Set<String> keys(FaultKind kind) {
    return Set.copyOf(
        switch (kind) {
          case KILL -> withParts("who", "downtime");
          case ISOLATE -> List.of("who", "seconds");
          case FREEZE -> withParts("who", "seconds");
          case SLOW -> withParts("who", "factor", "seconds");
          case CUT -> List.of("from", "to", "both", "seconds");
          case PARTITION -> List.of("side", "seconds");
          case LOSE, DUPLICATE, CORRUPT -> List.of("probability", "seconds");
          case DELAY -> List.of("most", "seconds");
          case REORDER -> List.of("probability", "most", "seconds");
          case POISON -> List.of("who", "venom", "seconds");
          case FILL_DISK, FILL_SHM -> List.of("seconds");
          case KILL_DRIVER -> List.of("who");
          case SKEW_CLOCK -> List.of("who", "offset", "seconds");
        });
  }

  private static List<String> withParts(String... keys) {
    return Stream.concat(Stream.of(keys), PARTS.stream().map(PartKind::name)).toList();
  }

  /**
   * Reads the faults of one section: one, or two for a cut in both directions. One that names nodes
   * is only checked, and left for {@link #aim}.
   *
   * @param path of the section, for messages
   * @param more keys that are allowed besides the fault's own
   * @throws ConfigException if a key is unknown or missing, or a value is out of range
   */
  static List<Fault> read(String path, ConfigObject section, Set<String> more) {
    Set<String> first = new TreeSet<>(more);
    first.add("kind");
    for (FaultKind kind : FaultKind.values()) {
      first.addAll(keys(kind));
    }
    FaultKind kind = new FaultEntry(path, section, first).oneOf("kind", FaultKind.class);
    Set<String> known = new TreeSet<>(more);
    known.add("kind");
    known.addAll(keys(kind));
    FaultEntry s = new FaultEntry(path, section, known);
    List<String> names = new ArrayList<>();
    // Any worker stands in for a node, so that the other keys are checked now.
    List<Fault> faults =
        read(
            kind,
            s,
            name -> {
              names.add(name);
              return List.of(PeerId.named(name).orElse(PeerId.worker(0)));
            });
    if (names.stream().allMatch(name -> PeerId.named(name).isPresent())) {
      return faults;
    }
    String source = section.render(ConfigRenderOptions.concise());
    return List.of(
        new Fault.OfNodes(
            kind, names.stream().distinct().toList(), faults.getFirst().seconds(), source));
  }

  /**
   * The faults that one which names nodes stands for: one for each of their participants.
   *
   * @param participants those that a name stands for, at least one
   */
  public static List<Fault> aim(Fault.OfNodes fault, Function<String, List<PeerId>> participants) {
    ConfigObject section = HoconFile.plain(fault.source(), "the fault").root();
    return read(fault.kind(), new FaultEntry("fault", section, section.keySet()), participants);
  }

  private static List<Fault> read(
      FaultKind kind, FaultEntry s, Function<String, List<PeerId>> named) {
    Function<Function<PeerId, Fault>, List<Fault>> each =
        fault ->
            named.apply(s.name("who")).stream()
                .map(who -> inPart(s, who, fault.apply(who)))
                .toList();
    return switch (kind) {
      case KILL ->
          each.apply(who ->
              new Fault.Kill(
                  who,
                  s.has("downtime") && s.text("downtime", "").equals(NEVER)
                      ? Double.POSITIVE_INFINITY
                      : s.seconds("downtime", LONGEST, 0)));
      case FREEZE -> each.apply(who -> new Fault.Freeze(who, duration(s)));
      case SLOW -> each.apply(who -> new Fault.Slow(who, s.within("factor", 1, 1e6), duration(s)));
      case CUT -> cuts(s, named);
      case PARTITION ->
          List.of(
              new Fault.Partition(
                  s.names("side").stream()
                      .flatMap(name -> named.apply(name).stream())
                      .collect(Collectors.toSet()),
                  duration(s)));
      case ISOLATE ->
          List.of(new Fault.Isolate(s.name("who"), s.seconds("seconds", Fault.Isolate.LONGEST)));
      case LOSE -> List.of(new Fault.Lose(probability(s), duration(s)));
      case DELAY -> List.of(new Fault.Delay(s.seconds("most", LONGEST), duration(s)));
      case DUPLICATE -> List.of(new Fault.Duplicate(probability(s), duration(s)));
      case REORDER ->
          List.of(new Fault.Reorder(probability(s), s.seconds("most", LONGEST), duration(s)));
      case CORRUPT -> List.of(new Fault.Corrupt(probability(s), duration(s)));
      case POISON ->
          each.apply(
              who -> new Fault.Poison(who, s.oneOf("venom", Fault.Corruption.class), duration(s)));
      case FILL_DISK -> List.of(new Fault.FillDisk(duration(s)));
      case FILL_SHM -> List.of(new Fault.FillShm(duration(s)));
      // A node has one driver, whichever of its participants is named.
      case KILL_DRIVER -> each.apply(Fault.KillDriver::new).subList(0, 1);
      case SKEW_CLOCK ->
          each.apply(who -> new Fault.SkewClock(who, s.within("offset", -1e9, 1e9), duration(s)));
    };
  }

  private static Fault inPart(FaultEntry s, PeerId who, Fault fault) {
    PartKind part = PARTS.stream().filter(p -> s.has(p.name())).findFirst().orElse(null);
    if (part == null) {
      return fault;
    }
    if (PeerId.named(s.name("who")).isEmpty() || who.isServer()) {
      throw s.invalid(
          "who",
          Texts.format(
              "a worker, because %s has no %ss",
              who.isServer() ? "the server" : "a node", part.name()));
    }
    return new Fault.OfPart(part, (int) s.integer(part.name(), 0, LAST_PART), fault);
  }

  private static List<Fault> cuts(FaultEntry s, Function<String, List<PeerId>> named) {
    if (s.name("from").equals(s.name("to"))) {
      throw s.invalid("to", "a participant other than 'from'");
    }
    List<Fault> cuts = new ArrayList<>();
    for (PeerId from : named.apply(s.name("from"))) {
      for (PeerId to : named.apply(s.name("to"))) {
        cuts.add(new Fault.Cut(from, to, duration(s)));
        if (s.flag("both", false)) {
          cuts.add(new Fault.Cut(to, from, duration(s)));
        }
      }
    }
    return cuts;
  }

  private static double duration(FaultEntry s) {
    return s.seconds("seconds", LONGEST);
  }

  private static double probability(FaultEntry s) {
    return s.within("probability", 0, 1);
  }

  /** The fault as JSON, which {@link #parse} reads. */
  public static String render(Fault fault) {
    return ConfigValueFactory.fromMap(values(fault)).render(ConfigRenderOptions.concise());
  }

  private static Map<String, Object> values(Fault fault) {
    Map<String, Object> all = new HashMap<>(ownValues(fault));
    all.put("kind", FaultKind.of(fault).word());
    if (keys(FaultKind.of(fault)).contains("seconds")) {
      all.put("seconds", fault.seconds());
    }
    return all;
  }

  private static Map<String, Object> ownValues(Fault fault) {
    return switch (fault) {
      case Fault.Kill(PeerId who, double downtime) ->
          Map.of("who", who.toString(), "downtime", Double.isInfinite(downtime) ? NEVER : downtime);
      case Fault.Freeze f -> Map.of("who", f.who().toString());
      case Fault.Slow f -> Map.of("who", f.who().toString(), "factor", f.factor());
      case Fault.OfPart f -> {
        Map<String, Object> ofWorker = values(f.fault());
        ofWorker.put(f.kind().name(), f.index());
        yield ofWorker;
      }
      case Fault.Cut f -> Map.of("from", f.from().toString(), "to", f.to().toString());
      case Fault.Partition f -> Map.of("side", f.side().stream().map(PeerId::toString).toList());
      case Fault.Lose f -> Map.of("probability", f.probability());
      case Fault.Delay f -> Map.of("most", f.most());
      case Fault.Duplicate f -> Map.of("probability", f.probability());
      case Fault.Reorder f -> Map.of("probability", f.probability(), "most", f.most());
      case Fault.Corrupt f -> Map.of("probability", f.probability());
      case Fault.Poison f ->
          Map.of("who", f.who().toString(), "venom", f.venom().name().toLowerCase(Locale.ROOT));
      case Fault.Isolate f -> Map.of("who", f.who());
      case Fault.OfNodes _, Fault.Drawn _ ->
          throw new IllegalArgumentException(
              FaultKind.text(fault) + " (expected a fault that has been aimed)");
      case Fault.FillDisk _, Fault.FillShm _ -> Map.of();
      case Fault.KillDriver f -> Map.of("who", f.who().toString());
      case Fault.SkewClock f -> Map.of("who", f.who().toString(), "offset", f.offset());
    };
  }

  /** Reads the output of {@link #render}. Any other text is a {@link ConfigException}. */
  public static Fault parse(String text) {
    try {
      return read("fault", HoconFile.plain(text, "the fault").root(), Set.of()).getFirst();
    } catch (com.typesafe.config.ConfigException e) {
      throw new ConfigException("the fault is not valid HOCON: " + e.getMessage());
    }
  }
}
