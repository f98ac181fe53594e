package org.estafette.cli.job;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What Slurm has given this task. It need not enforce that, and the tasks of one job on one host
 * share their memory and often their cards.
 */
public record Allocation(Map<String, String> environment) {
  private static final Pattern REPEATED = Pattern.compile("(\\d{1,6})(?:\\(x(\\d{1,6})\\))?");

  /** Empty outside Slurm, as is the memory. */
  public Optional<Integer> cores() {
    return number("SLURM_CPUS_PER_TASK")
        .or(() -> number("SLURM_CPUS_ON_NODE").map(all -> Math.max(1, all / tasksHere())));
  }

  /** In MiB. */
  public Optional<Integer> memory() {
    return number("SLURM_MEM_PER_CPU")
        .flatMap(each -> cores().map(cores -> each * cores))
        .or(() -> number("SLURM_MEM_PER_GPU").map(each -> each * cards().size()))
        .or(() -> number("SLURM_MEM_PER_NODE").map(all -> all / tasksHere()))
        .filter(size -> size > 0);
  }

  /** This task's among the visible cards, counted from 0; none if Slurm has given it none. */
  public List<Integer> cards() {
    int visible = visibleCards();
    if (visible == 0) {
      return List.of();
    }
    int groups = Math.min(visible, tasksWithTheseCards());
    int own = number("SLURM_LOCALID").orElse(0) % groups;
    return IntStream.range(0, visible).filter(card -> card % groups == own).boxed().toList();
  }

  /** How many tasks have this one's card, if a host has fewer cards than tasks; otherwise 1. */
  public int tasksOnCard() {
    int visible = visibleCards();
    if (visible == 0) {
      return 1;
    }
    int own = number("SLURM_LOCALID").orElse(0) % visible;
    return Math.max(1, Math.ceilDiv(tasksWithTheseCards() - own, visible));
  }

  private int tasksWithTheseCards() {
    boolean bound =
        environment.containsKey("SLURM_GPUS_PER_TASK")
            || visibleCards() < number("SLURM_GPUS_ON_NODE").orElse(0);
    return bound ? 1 : tasksHere();
  }

  private int visibleCards() {
    if (!environment.containsKey("SLURM_JOB_ID")) {
      return 0;
    }
    String listed =
        environment.getOrDefault(
            "CUDA_VISIBLE_DEVICES", environment.getOrDefault("ROCR_VISIBLE_DEVICES", ""));
    return (int)
        Stream.of(listed.split(",", -1)).filter(card -> card.matches("\\d+|(GPU|MIG)-.+")).count();
  }

  /** Whether any card of this host is somebody else's. */
  public boolean lacksCards() {
    return environment.containsKey("SLURM_JOB_ID")
        && environment.keySet().stream()
            .noneMatch(
                name -> name.matches("SLURM_(JOB_|STEP_)?GPUS.*|(CUDA|ROCR)_VISIBLE_DEVICES"));
  }

  /** Whether Slurm, and not its user, has started the job this time. */
  public boolean isRequeued() {
    return number("SLURM_RESTART_COUNT").orElse(0) > 0;
  }

  /** The variable has the form {@code 2(x3),1}, in the order of the step's hosts. */
  private int tasksHere() {
    int host = number("SLURM_NODEID").orElse(0);
    Matcher group = REPEATED.matcher(environment.getOrDefault("SLURM_STEP_TASKS_PER_NODE", ""));
    while (group.find()) {
      host -= group.group(2) == null ? 1 : Integer.parseInt(group.group(2));
      if (host < 0) {
        return Math.max(1, Integer.parseInt(group.group(1)));
      }
    }
    return 1;
  }

  private Optional<Integer> number(String variable) {
    return Optional.ofNullable(environment.get(variable))
        .filter(text -> text.matches("\\d{1,9}"))
        .map(Integer::valueOf);
  }
}
