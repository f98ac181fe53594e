package org.estafette.actor.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.estafette.actor.config.ConfigException;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.Tokenizer;

/** A chat with a model, formatted by its chat template. */
final class Conversation {
  private final Tokenizer tokenizer;
  private final List<ChatMessage> messages = new ArrayList<>();

  /** Continues a text and prints it; returns what it has printed. */
  @FunctionalInterface
  interface Answer {
    String to(int[] text);
  }

  /**
   * @throws ConfigException if the model has no chat template
   */
  Conversation(Tokenizer tokenizer) {
    this.tokenizer = tokenizer;
    if (tokenizer.chat(List.of(new ChatMessage("user", "?"))).isEmpty()) {
      throw new ConfigException(
          "--chat: the model's folder has no chat template, so it is not a chat model (expected a"
              + " chat_template; omit --chat to continue a text)");
    }
  }

  /** Answers one message. */
  void send(String message, Answer answer) {
    messages.add(new ChatMessage("user", message));
    String input = tokenizer.chat(messages).orElseThrow();
    messages.add(new ChatMessage("assistant", answer.to(tokenizer.encode(input))));
  }

  /** Answers every line until there are no more. */
  void run(BufferedReader in, PrintStream out, Answer answer) throws IOException {
    while (true) {
      out.print("> ");
      out.flush();
      String line = in.readLine();
      if (line == null) {
        out.println();
        return;
      }
      if (!line.isBlank()) {
        send(line, answer);
      }
    }
  }
}
