package org.estafette.format.tokenizer.jinja;

import java.util.ArrayList;
import java.util.List;
import org.estafette.format.tokenizer.jinja.Rendering.Span;

/** Collects what the {@code generation} blocks write during one rendering. */
final class GeneratedTexts {
  /** The variable that holds it; no template can spell this name. */
  static final String NAME = "the generated texts";

  private record Block(String text, int earliest) {}

  private final StringBuilder output;
  private final List<Block> blocks = new ArrayList<>();

  GeneratedTexts(StringBuilder output) {
    this.output = output;
  }

  Statement.Flow run(Statement body, VariableScope scope, StringBuilder out) {
    int earliest = output.length();
    int start = out.length();
    Statement.Flow flow = body.run(scope, out);
    blocks.add(new Block(out.substring(start), earliest));
    return flow;
  }

  /** A block in a macro reaches the output only later, so each is looked for in the result. */
  Rendering rendering() {
    String text = output.toString();
    List<Span> spans = new ArrayList<>();
    int end = 0;
    for (Block block : blocks) {
      int start = text.indexOf(block.text(), Math.max(end, block.earliest()));
      if (start >= 0 && !block.text().isEmpty()) {
        end = start + block.text().length();
        spans.add(new Span(start, end));
      }
    }
    return new Rendering(text, spans);
  }
}
