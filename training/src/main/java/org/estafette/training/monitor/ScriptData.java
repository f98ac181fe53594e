package org.estafette.training.monitor;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.estafette.training.record.PlainText;
import org.jspecify.annotations.Nullable;

/**
 * What a script says about its data and its model, so that workers which differ are noticed. A list
 * or a text in it is empty if the script cannot tell.
 *
 * @param batches of an epoch; 0 if that is not known
 * @param accumulated the batches of which a rank makes one step
 * @param width the batches of one step, of all ranks together
 * @param order the places of the first samples in the data set
 * @param content digests of their integers and texts, and of their places in the whole data
 * @param sketch a random projection of the other numbers in each, with a variance of 1
 * @param tensors a digest of each tensor that is not exchanged, by its name
 */
public record ScriptData(
    long batches,
    int accumulated,
    int width,
    List<String> order,
    List<String> content,
    List<Double> sketch,
    Map<String, String> tensors) {
  /** Machines may decode the same picture a little differently. */
  private static final double TOLERANCE = 0.1;

  /** The digest of a batch without integers and texts. */
  private static final String NO_LABELS = "00000000";

  /** A guest can send any number of digests, and each checkpoint keeps them. */
  private static final int MOST = 128;

  /** What a script that says nothing has. */
  public static final ScriptData NONE =
      new ScriptData(0, 1, 1, List.of(), List.of(), List.of(), Map.of());

  public ScriptData {
    batches = Math.max(0, batches);
    accumulated = Math.max(1, accumulated);
    width = Math.max(1, width);
    order = few(order).map(ScriptData::plain).toList();
    content = few(content).map(ScriptData::plain).toList();
    sketch = few(sketch).filter(Double::isFinite).toList();
    Map<String, String> named = new TreeMap<>();
    few(tensors == null ? null : tensors.entrySet())
        .forEach(e -> named.put(plain(e.getKey()), plain(e.getValue())));
    tensors = named;
  }

  private static <T> Stream<T> few(@Nullable Collection<T> all) {
    return all == null ? Stream.empty() : all.stream().limit(MOST);
  }

  private static String plain(String text) {
    return PlainText.line(text, PlainText.REASON);
  }

  /** The steps of an epoch; 0 if that is not known. */
  public long stepsOfEpoch() {
    return Math.ceilDiv(batches, width);
  }

  /** Whether both begin with other samples of their data sets. */
  public boolean hasOtherOrderThan(ScriptData other) {
    return differ(order, other.order);
  }

  /** Whether the first samples of both lie elsewhere in the data from which they were split. */
  public boolean hasOtherPlacesThan(ScriptData other) {
    int places = Math.min(order.size(), other.order.size());
    return differ(content.stream().limit(places).toList(), other.content);
  }

  /** Whether the first samples of both hold other values, and not only by their augmentation. */
  public boolean hasOtherSamplesThan(ScriptData other) {
    // Without an order, the digests are those of whole batches.
    boolean ofBatches = order.isEmpty() || other.order.isEmpty();
    boolean sameSize =
        order.isEmpty() == other.order.isEmpty()
            && accumulated == other.accumulated
            && batches == other.batches;
    if (ofBatches && !sameSize) {
      return false;
    }
    // A stream cannot be read twice to find what is random in it, so its labels have to tell.
    boolean labelled = ofBatches && content.stream().anyMatch(digest -> !NO_LABELS.equals(digest));
    return differ(content, other.content)
        || (!labelled
            && IntStream.range(0, Math.min(sketch.size(), other.sketch.size()))
                .anyMatch(i -> Math.abs(sketch.get(i) - other.sketch.get(i)) > TOLERANCE));
  }

  private static boolean differ(List<String> one, List<String> other) {
    return IntStream.range(0, Math.min(one.size(), other.size()))
        .filter(i -> !one.get(i).isEmpty() && !other.get(i).isEmpty())
        .anyMatch(i -> !one.get(i).equals(other.get(i)));
  }

  /** The names of the tensors that both have, but with other values. */
  public List<String> tensorsUnlike(ScriptData other) {
    return tensors.entrySet().stream()
        .filter(e -> !e.getValue().equals(other.tensors.getOrDefault(e.getKey(), e.getValue())))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
