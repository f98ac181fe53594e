package org.estafette.cli.model;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.estafette.notice.Notice;
import org.estafette.platform.Platform;
import org.estafette.training.config.setting.ConfigException;

/** A chat with a model, formatted by its chat template. */
final class Conversation {
  private final Tokenizer tokenizer;
  private final int room;
  private final PrintStream notices;
  private final List<ChatMessage> messages = new ArrayList<>();

  /** Messages that are never forgotten: the system message, if there is one. */
  private final int kept;

  /** Continues a text and prints it; returns the content of the assistant's message. */
  @FunctionalInterface
  interface Answer {
    String to(int[] text);
  }

  /**
   * @param system the system message; empty for the template's own
   * @param room tokens of a prompt, beyond which the oldest turns are forgotten
   * @throws ConfigException if the model has no chat template
   */
  Conversation(Tokenizer tokenizer, String system, int room, PrintStream notices) {
    this.tokenizer = tokenizer;
    this.room = room;
    this.notices = notices;
    if (tokenizer.chat(List.of(new ChatMessage("user", "?"))).isEmpty()) {
      throw new ConfigException(
          "--chat: the model's folder has no chat template, so it is not a chat model (expected a"
              + " chat_template; omit --chat to continue a text)");
    }
    if (!system.isEmpty()) {
      messages.add(new ChatMessage("system", system));
    }
    this.kept = messages.size();
  }

  void send(String message, Answer answer) {
    messages.add(new ChatMessage("user", message));
    int[] prompt = prompt();
    // Cutting tokens off would lose the system message, and begin in the middle of a turn.
    while (prompt.length > room && messages.size() > kept + 1) {
      messages.subList(kept, kept + 2).clear();
      notices.println(
          Notice.note("the context is full: the oldest question and answer are forgotten")
              .indented());
      prompt = prompt();
    }
    messages.add(new ChatMessage("assistant", answer.to(prompt)));
  }

  private int[] prompt() {
    return tokenizer.encode(tokenizer.chat(messages).orElseThrow());
  }

  /** Answers every line of the input. {@code typed} is whether a person types them. */
  void run(BufferedReader in, PrintStream out, boolean typed, Answer answer) throws IOException {
    if (typed) {
      String end =
          Platform.current().os() == Platform.Os.WINDOWS ? "Ctrl+Z, then Enter," : "Ctrl+D";
      notices.println("Type a message and press Enter. " + end + " ends the chat.");
    }
    while (true) {
      out.print("> ");
      out.flush();
      String line = in.readLine();
      if (line == null) {
        out.println();
        return;
      }
      String message = line.startsWith("\uFEFF") ? line.substring(1) : line;
      if (!message.isBlank()) {
        send(message, answer);
      }
    }
  }
}
