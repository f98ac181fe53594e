package org.estafette.format.chat;

import java.util.List;

/** What a record holds, whatever its shape. */
sealed interface ChatRecord {
  /** A chat whose assistant is learned from. */
  record Single(Chat chat) implements ChatRecord {}

  /** A chat with a better and a worse continuation. */
  record Preferred(Chat prompt, List<Chat.Turn> chosen, List<Chat.Turn> rejected)
      implements ChatRecord {}

  /**
   * Text that no template is applied to.
   *
   * @param completions one, or the chosen and the rejected one
   */
  record Untemplated(String prompt, List<String> completions) implements ChatRecord {}
}
