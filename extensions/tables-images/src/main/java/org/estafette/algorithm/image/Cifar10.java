package org.estafette.algorithm.image;

import java.util.List;
import org.estafette.algorithm.data.ChannelScale;
import org.estafette.algorithm.data.ImageForm;
import org.estafette.algorithm.data.ImageTable;
import org.estafette.notice.Texts;

/**
 * The binary format of CIFAR-10 (Krizhevsky 2009): records of a label byte and 32×32 pixels of red,
 * then green, then blue.
 */
public final class Cifar10 {
  public static final ImageForm FORM = new ImageForm(32, 32, 3);

  /** Classes, airplane to truck. */
  public static final int CLASSES = 10;

  /** Mean and deviation of the training images' channels. */
  public static final ChannelScale SCALE =
      new ChannelScale(List.of(0.4914, 0.4822, 0.4465), List.of(0.2470, 0.2435, 0.2616));

  private static final int PLANE = 32 * 32;
  private static final int RECORD = 1 + 3 * PLANE;

  private Cifar10() {}

  /**
   * A file's content.
   *
   * @param name for messages
   * @param bytes not copied
   */
  public record Part(String name, byte[] bytes) {}

  /**
   * The images of one or more files, in their order.
   *
   * @throws IllegalArgumentException if a file is not a sequence of records; the message names it
   */
  public static ImageTable table(List<Part> parts) {
    int rows = 0;
    for (Part part : parts) {
      if (part.bytes().length == 0 || part.bytes().length % RECORD != 0) {
        throw new IllegalArgumentException(
            Texts.format(
                "%s: %d bytes (expected records of %d bytes: the file is truncated or not in"
                    + " CIFAR-10's binary format)",
                part.name(), part.bytes().length, RECORD));
      }
      rows += part.bytes().length / RECORD;
    }
    ImageTable table = ImageTable.empty(FORM, rows);
    int row = 0;
    for (Part part : parts) {
      for (int at = 0; at < part.bytes().length; at += RECORD) {
        int label = part.bytes()[at] & 0xFF;
        if (label >= CLASSES) {
          throw new IllegalArgumentException(
              Texts.format(
                  "%s: label %d at byte %d (expected 0 … 9: this is not a CIFAR-10 file)",
                  part.name(), label, at));
        }
        table.labels()[row] = label;
        interleave(part.bytes(), at + 1, table.pixels(), row * FORM.size());
        row++;
      }
    }
    return table;
  }

  private static void interleave(byte[] planes, int from, byte[] pixels, int to) {
    for (int p = 0; p < PLANE; p++) {
      for (int c = 0; c < 3; c++) {
        pixels[to + 3 * p + c] = planes[from + c * PLANE + p];
      }
    }
  }
}
