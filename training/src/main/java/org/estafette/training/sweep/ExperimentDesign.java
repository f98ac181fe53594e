package org.estafette.training.sweep;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The trials of an experiment: all cells with the first seed, then all with the next. More seeds
 * therefore change no trial's number.
 *
 * @param against the x axis of the figure: time, steps or tokens
 */
public record ExperimentDesign(List<Cell> cells, long firstSeed, int seeds, String against)
    implements Design {
  /**
   * A variant with one value for each key of its grid.
   *
   * @param keys all that it sets, as {@code --set} takes them
   * @param grid the values of its grid as they are shown, without quotes
   */
  public record Cell(String variant, Map<String, String> keys, Map<String, String> grid) {
    /** Such as "diloco inner.rate=0.01". */
    public String name() {
      return (variant + " " + Design.inWords(grid)).strip();
    }
  }

  /** The cell of a trial. */
  public Cell cell(int trial) {
    return cells.get((trial - 1) % cells.size());
  }

  @Override
  public Map<String, String> values(int trial) {
    Map<String, String> values = new LinkedHashMap<>(Map.of("variant", cell(trial).variant()));
    values.putAll(cell(trial).grid());
    return completed(values, trial);
  }

  @Override
  public Map<String, String> settings(int trial) {
    return completed(cell(trial).keys(), trial);
  }

  private Map<String, String> completed(Map<String, String> first, int trial) {
    Map<String, String> all = new LinkedHashMap<>(first);

    all.put("seed", String.valueOf(firstSeed + (trial - 1) / cells.size()));
    return all;
  }

  @Override
  public List<String> columns() {
    return Stream.of(List.of("variant"), gridKeys(), List.of("seed"))
        .flatMap(List::stream)
        .toList();
  }

  List<String> gridKeys() {
    return cells.stream().flatMap(cell -> cell.grid().keySet().stream()).distinct().toList();
  }

  @Override
  public double size() {
    return (double) cells.size() * seeds;
  }
}
