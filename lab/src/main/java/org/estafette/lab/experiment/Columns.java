package org.estafette.lab.experiment;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.estafette.lab.experiment.ExperimentResult.Table;

/** Builds a table column by column, with a row for each element of a list. */
public final class Columns<R> {
  private final Collection<R> rows;
  private final List<String> heads = new ArrayList<>();
  private final List<Function<R, Object>> cells = new ArrayList<>();

  public Columns(Collection<R> rows) {
    this.rows = rows;
  }

  /** Adds a column, whose cells are texts or numbers. */
  public Columns<R> add(String head, Function<R, Object> cell) {
    heads.add(head);
    cells.add(cell);
    return this;
  }

  public Table table(String name, String title) {
    return new Table(name, title, heads, rows.stream().map(this::cellsOf).toList());
  }

  private List<Object> cellsOf(R row) {
    return cells.stream().map(cell -> cell.apply(row)).toList();
  }
}
