package org.estafette.actor.tokenizer;

import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.estafette.algorithm.tokenizer.ChatMessage;
import org.estafette.algorithm.tokenizer.Tokenizer;
import org.jspecify.annotations.Nullable;

/** A tokenizer of Hugging Face's {@code tokenizers}, with the settings of its model's folder. */
final class HuggingFaceTokenizer implements Tokenizer {
  /** Tried if the folder does not name an EOS token. */
  private static final List<String> COMMON_EOS_TOKENS =
      List.of("<|endoftext|>", "</s>", "<|end_of_text|>", "<eos>");

  /** {@link WordCache} is used only if it encodes this text exactly as the library does. */
  private static final String PROBE =
      " It's 1,234.5  words\n\n  of  “text”, we'll say:\n\tint x = 3; // naïve 日本 語 😀 !\r\n A .";

  /** Prepended to continued text, so that it is not encoded as the start of a document. */
  private static final String LINE = "a\n";

  private final NativeTokenizer tokenizer;
  private final TokenizerJson json;
  private final Map<String, byte[]> files;
  private final boolean cleansUp;
  private final int[] line;
  private final int[] beginning;
  private final OptionalInt end;
  private final Set<Integer> stops;
  private final @Nullable WordCache words;
  private final TokenizerSettings settings;

  /**
   * @param files with a {@code tokenizer.json}
   */
  HuggingFaceTokenizer(Map<String, byte[]> files) {
    byte[] content = Objects.requireNonNull(files.get("tokenizer.json"));
    TokenizerSettings settings = new TokenizerSettings(files);
    this.files = Map.copyOf(files);
    this.settings = settings;
    this.json = TokenizerJson.of(content);
    this.tokenizer = NativeTokenizer.of(new String(content, StandardCharsets.UTF_8));
    this.cleansUp = Boolean.TRUE.equals(settings.flag("clean_up_tokenization_spaces"));
    this.line = tokenizer.encode(LINE, false);
    this.beginning = beginning(settings);
    OptionalInt last = end(settings);
    this.stops = new TreeSet<>(settings.stops());
    last.ifPresent(stops::add);
    // Such a model was trained with only the next BOS token between documents.
    boolean omitsEos = Boolean.FALSE.equals(settings.flag("add_eos_token")) && beginning.length > 0;
    this.end = omitsEos ? OptionalInt.empty() : last;
    this.words = json.splitsAtSpaces() ? verifiedWordCache() : null;
  }

  /** The word cache; null if texts cannot be encoded word by word. */
  @Nullable WordCache words() {
    return words;
  }

  private @Nullable WordCache verifiedWordCache() {
    WordCache cache = new WordCache(tokenizer, json.special().keySet(), json.splitsAtPunctuation());
    return Arrays.equals(cache.encode(PROBE), tokenizer.encode(PROBE, false)) ? cache : null;
  }

  /** The tokens that tokenizer.json prepends, unless the folder's settings override them. */
  private int[] beginning(TokenizerSettings settings) {
    Boolean wanted = settings.flag("add_bos_token");
    OptionalInt first = id(settings.token("bos_token"));
    if (wanted != null && (!wanted || first.isPresent())) {
      return wanted ? new int[] {first.getAsInt()} : new int[0];
    }
    int[] text = tokenizer.encode("a", false);
    int[] withSpecial = tokenizer.encode("a", true);
    for (int from = 0; from + text.length <= withSpecial.length; from++) {
      if (Arrays.equals(Arrays.copyOfRange(withSpecial, from, from + text.length), text)) {
        return Arrays.copyOf(withSpecial, from);
      }
    }
    return new int[0];
  }

  private OptionalInt end(TokenizerSettings settings) {
    return Stream.concat(Stream.ofNullable(settings.token("eos_token")), COMMON_EOS_TOKENS.stream())
        .map(this::id)
        .filter(OptionalInt::isPresent)
        .findFirst()
        .orElseGet(() -> settings.stops().stream().mapToInt(n -> n).findFirst());
  }

  private OptionalInt id(@Nullable String token) {
    Integer known = token == null ? null : json.special().get(token);
    if (known != null) {
      return OptionalInt.of(known);
    }
    int[] tokens = token == null ? new int[0] : tokenizer.encode(token, false);
    return tokens.length == 1 ? OptionalInt.of(tokens[0]) : OptionalInt.empty();
  }

  @Override
  public int vocabulary() {
    return json.vocabulary();
  }

  @Override
  public int[] encode(String text) {
    return words == null ? tokenizer.encode(text, false) : words.encode(text);
  }

  @Override
  public int[] continued(String text) {
    int[] tokens = encode(LINE + text);
    return Arrays.mismatch(tokens, line) == line.length
        ? Arrays.copyOfRange(tokens, line.length, tokens.length)
        : encode(text);
  }

  @Override
  public String decode(int... tokens) {
    String text = tokenizer.decode(tokens);
    return cleansUp ? cleanedUp(text) : text;
  }

  /** Applies {@code clean_up_tokenization_spaces} as Python's transformers does. */
  private static String cleanedUp(String text) {
    return text.replace(" .", ".")
        .replace(" ?", "?")
        .replace(" !", "!")
        .replace(" ,", ",")
        .replace(" ' ", "'")
        .replace(" n't", "n't")
        .replace(" 'm", "'m")
        .replace(" 's", "'s")
        .replace(" 've", "'ve")
        .replace(" 're", "'re");
  }

  @Override
  public int[] beginning() {
    return beginning.clone();
  }

  @Override
  public OptionalInt end() {
    return end;
  }

  @Override
  public Set<Integer> stops() {
    return Set.copyOf(stops);
  }

  @Override
  public Optional<String> chat(List<ChatMessage> conversation) {
    String source = settings.chatTemplate();
    if (source == null) {
      return Optional.empty();
    }
    Map<String, String> special = new TreeMap<>();
    for (String name : List.of("bos_token", "eos_token", "unk_token", "pad_token")) {
      String token = settings.token(name);
      if (token != null) {
        special.put(name, token);
      }
    }
    return Optional.of(
        new ChatTemplate(source, special, Clock.systemDefaultZone()).write(conversation));
  }

  @Override
  public Map<String, byte[]> files() {
    return files;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%,d tokens", vocabulary());
  }
}
