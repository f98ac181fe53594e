package org.estafette.format.answer;

import static org.estafette.format.answer.Specimens.REASONING;
import static org.estafette.format.answer.Specimens.TEXT;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Where reasoning and text stand in the assistant's turn. In most templates, a block of reasoning
 * may come before the text. In some, such as gpt-oss's, a turn is a series of messages, and the
 * header of each says what it holds.
 */
final class TurnLayout {
  private record Block(Markup open, Markup close) {
    Block(String open, String close) {
      this(new Markup(open), new Markup(close));
    }
  }

  private static final Block THINK = new Block(ParsedAnswer.OPEN, ParsedAnswer.CLOSE);

  /** Models write these even where their template never does: R1, Magistral and Gemma 4. */
  private static final List<Block> USUAL =
      List.of(
          THINK, new Block("[THINK]", "[/THINK]"), new Block("<|channel>thought", "<channel|>"));

  /**
   * A turn, divided.
   *
   * @param open whether the turn ends within its reasoning
   * @param messages all that is not reasoning, still with headers and calls
   */
  record Parts(String reasoning, boolean open, List<String> messages) {}

  private final List<Block> blocks = new ArrayList<>();
  private final Markup textHeader;
  private final Markup textFooter;

  /** These three are empty unless a turn has several messages. */
  private final Markup messageStart;

  private final Markup headerEnd;
  private final Markup messageEnd;

  TurnLayout(Specimens written) {
    String following = Specimens.after(REASONING, written.reasoned());
    String between = following.contains(TEXT) ? Specimens.before(TEXT, following) : following;
    Matcher tag = Markup.TAG.matcher(between);
    int closed = tag.find() ? tag.end() : between.length();
    Block own =
        new Block(Specimens.before(REASONING, written.reasoned()), between.substring(0, closed));
    if (!own.open().isEmpty() && !own.close().isEmpty()) {
      blocks.add(own);
    }
    blocks.addAll(USUAL);

    String header = Specimens.before(TEXT, written.plain());
    for (Block empty : blocks) {
      header = empty.close().removedFromStart(empty.open().removedFromStart(header));
    }
    this.textHeader = new Markup(header);
    this.textFooter =
        new Markup(Specimens.after(TEXT, following.contains(TEXT) ? following : written.plain()));
    this.messageStart =
        new Markup(
            following.contains(TEXT) ? textHeader.removedFromEnd(between.substring(closed)) : "");
    boolean series = !messageStart.isEmpty();
    List<String> tags = Markup.tags(header);
    this.headerEnd = series && !tags.isEmpty() ? new Markup(tags.getLast()) : Markup.NONE;
    this.messageEnd = series ? own.close() : Markup.NONE;
  }

  /**
   * @param prompt its end, which may have opened the reasoning
   */
  Parts split(String prompt, String turn) {
    List<String> reasoning = new ArrayList<>();
    List<String> messages = new ArrayList<>();
    boolean open = false;
    for (String message : messageStart.split(opening(prompt, turn) + turn)) {
      String rest = message;
      open = false;
      for (List<Block> begun = begunIn(rest); !begun.isEmpty(); begun = begunIn(rest)) {
        rest = begun.getFirst().open().removedFromStart(rest);
        Matcher close = begun.getFirst().close().in(rest);
        open = !close.find();
        reasoning.add((open ? rest : rest.substring(0, close.start())).strip());
        rest = open ? "" : rest.substring(close.end());
      }
      if (!rest.isBlank()) {
        messages.add(messageEnd.removedFromEnd(rest));
      }
    }
    return new Parts(String.join("\n", reasoning).strip(), open, messages);
  }

  /** Whether a turn begins with the markup that opens reasoning, or stops within it. */
  boolean isOpeningReasoning(String turn) {
    return blocks.stream()
        .map(Block::open)
        .anyMatch(open -> open.begins(turn) || open.startsWith(turn));
  }

  boolean writesReasoning() {
    return blocks.size() > USUAL.size();
  }

  private List<Block> begunIn(String text) {
    return blocks.stream().filter(block -> block.open().begins(text)).toList();
  }

  /** The opening that a turn lacks, because the prompt has it or the model has left it out. */
  private String opening(String prompt, String turn) {
    for (Block block : begunIn(turn).isEmpty() ? blocks : List.<Block>of()) {
      boolean closed = !block.close().equals(messageEnd) && block.close().in(turn).find();
      if (closed || block.open().ends(prompt)) {
        return block.open().toString();
      }
    }
    return "";
  }

  /** A message without the markup around its text. */
  String text(String message) {
    Matcher end = headerEnd.in(message);
    return textFooter.removedFromEnd(
        end.find() ? message.substring(end.end()) : textHeader.removedFromStart(message));
  }

  /** The tag that ends the header of each message; empty if a turn is one message. */
  String headerEnd() {
    return headerEnd.toString();
  }

  /**
   * Whether a turn has no other markup than {@code <think>}, so that people can read it as it is.
   */
  boolean isReadable(String prompt, String turn) {
    String whole = opening(prompt, turn) + turn;
    return messageStart.isEmpty() && (THINK.open().begins(whole) || begunIn(whole).isEmpty());
  }

  /** Whether an unfinished turn stops within markup, so that the meaning of its end is unknown. */
  boolean stopsInMarkup(String turn) {
    String last = messageStart.split(turn).getLast();
    boolean inHeader =
        !headerEnd.isEmpty() && !headerEnd.in(last).find() && begunIn(last).isEmpty();
    return inHeader
        || Stream.concat(
                blocks.stream().flatMap(block -> Stream.of(block.open(), block.close())),
                Stream.of(messageStart, textHeader, textFooter))
            .anyMatch(markup -> markup.isCutOffIn(turn));
  }
}
