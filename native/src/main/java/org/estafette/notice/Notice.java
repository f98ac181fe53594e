package org.estafette.notice;

/**
 * A line for the user. Code chooses notices by their label or topic, so that rewording one changes
 * no behaviour.
 *
 * @param text continues the label; for people only
 */
public record Notice(Label label, String text, Topic topic) {
  private static final String INDENT = "  ";

  public static Notice of(Label label, String text) {
    return new Notice(label, text, Topic.GENERAL);
  }

  /** A notice under a word of an extension, which has at most nine letters. */
  public static Notice labelled(String word, String text) {
    return plain(Label.padded(word) + text);
  }

  /** Something that the user may not expect. */
  public static Notice note(String text) {
    return of(Label.NOTE, text);
  }

  /** Something that the user may want to correct. */
  public static Notice caution(String text) {
    return of(Label.CAUTION, text);
  }

  /** A sentence without a label. */
  public static Notice plain(String text) {
    return of(Label.NONE, text);
  }

  /**
   * The notice that has this {@link #line}, for sources that only have text, such as a dataset's
   * provider. A line has no topic.
   */
  public static Notice parse(String line) {
    for (Label label : Label.values()) {
      if (label != Label.NONE && line.startsWith(label.column())) {
        return of(label, line.substring(label.column().length()));
      }
    }
    return plain(line);
  }

  /** The notice that another process has printed as {@link #indented}. */
  public static Notice parseIndented(String line) {
    return line.startsWith(INDENT) ? parse(line.substring(INDENT.length())) : plain(line);
  }

  public Notice about(Topic newTopic) {
    return new Notice(label, text, newTopic);
  }

  public Notice withText(String newText) {
    return new Notice(label, newText, topic);
  }

  /** This notice with the later lines of its text below the first, when it is {@link #indented}. */
  public Notice aligned() {
    return withText(text.replace("\n", "\n" + INDENT + Label.CONTINUED.column()));
  }

  /** The label in its column, and the text. */
  public String line() {
    return label.column() + text;
  }

  /** The line as commands print it below their heading. */
  public String indented() {
    return INDENT + line();
  }

  @Override
  public String toString() {
    return line();
  }
}
