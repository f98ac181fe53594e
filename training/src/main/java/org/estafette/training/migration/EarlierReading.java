package org.estafette.training.migration;

import static org.estafette.training.config.setting.Settings.ROOT;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.List;
import java.util.stream.Stream;
import org.estafette.format.Reading;
import org.estafette.format.data.DataFiles;
import org.estafette.format.data.TextProvider;
import org.estafette.training.config.key.MethodKind;
import org.estafette.training.config.section.DataSection;

/**
 * Translates the numbers in {@code data.rules} and {@code data.chat-rules} into what they meant.
 */
final class EarlierReading {
  static final String RULES = "data.rules";
  static final String CHAT_RULES = "data.chat-rules";

  private EarlierReading() {}

  /**
   * @param all has both numbers and {@code data.stream}
   */
  static Config upgrade(Config all) {
    int rules = all.getInt(ROOT + RULES);
    int chatRules = all.getInt(ROOT + CHAT_RULES);
    boolean streamed = DataFiles.isStreamed(all.getString(ROOT + "data.stream"));
    String kind = all.hasPath(ROOT + "data.kind") ? all.getString(ROOT + "data.kind") : "text";
    boolean text = MethodKind.DATA.methods().find(kind).orElse(null) instanceof TextProvider;
    List<Reading> reading =
        Stream.of(Reading.values())
            .filter(one -> text && had(one, rules, chatRules, streamed))
            .toList();
    return all.withoutPath(ROOT + RULES)
        .withoutPath(ROOT + CHAT_RULES)
        .withValue(
            ROOT + DataSection.READING, ConfigValueFactory.fromAnyRef(Reading.value(reading)))
        .withValue(ROOT + "data.chats", ConfigValueFactory.fromAnyRef(chatRules > 1));
  }

  private static boolean had(Reading reading, int rules, int chatRules, boolean streamed) {
    // Runs on plain text have chat rules 1 too, and their settings cannot tell them from chats.
    boolean mayBeChats = rules >= 3 && !streamed;
    return switch (reading) {
      case RAW_BYTES -> rules == 1;
      case UNSORTED_FILES, LITERAL_TOKENIZER -> rules <= 2;
      case NAMED_TOKENIZER -> rules == 3;
      case LITERAL_CSV -> rules <= 4;
      case WHOLE_DOCUMENTS -> rules <= 5;
      case PLAIN_PIECES -> streamed && rules <= 7;
      case VERBATIM_CHATS -> mayBeChats && chatRules == 1;
      case FLAT_RECORDS -> mayBeChats && chatRules <= 2;
      case UNDECODED_JSON -> mayBeChats && chatRules <= 3;
      case DEFAULT_TEMPLATE -> mayBeChats;
      case UNCHECKED_DATA -> rules >= 3 && !streamed;
    };
  }
}
