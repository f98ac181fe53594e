package org.estafette.format.tokenizer.jinja;

/** A part of a template that writes something or changes variables. */
@FunctionalInterface
interface Statement {
  enum Flow {
    NEXT,
    CONTINUE,
    BREAK
  }

  Flow run(VariableScope scope, StringBuilder out);
}
