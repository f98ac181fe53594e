package org.estafette.format.tokenizer;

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
  static final String PROBE =
      " It's 1,234.5  words\n\n  of  “text”, we'll say:\n\tint x = 3; // naïve 日本 語 😀 !\r\n A .";

  /** Prepended to continued text, so that it is not encoded as the start of a document. */
  private static final String LINE = "a\n";

  /** Transformers cleans up after a BPE only with this setting: spaces there are the text's own. */
  private static final String CLEAN_UP_BPE =
      "clean_up_tokenization_spaces_for_bpe_even_though_it_will_corrupt_output";

  /** The most characters that {@link #cleanedUp} looks at after a space. */
  private static final int CLEAN_UP_REACH = 3;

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
  private final Map<String, String> special;

  private HuggingFaceTokenizer(Map<String, byte[]> files, boolean literal) {
    byte[] content =
        literal
            ? Objects.requireNonNull(files.get(TokenizerJson.NAME))
            : TokenizerPipeline.of(files);
    this.files = Map.copyOf(files);
    this.settings = new TokenizerSettings(files);
    this.special = SpecialTokenNames.of(settings, TokenizerClass.of(files)).texts();
    this.json = TokenizerJson.of(content);
    this.tokenizer = NativeTokenizer.of(new String(content, StandardCharsets.UTF_8));
    this.cleansUp =
        Boolean.TRUE.equals(settings.flag("clean_up_tokenization_spaces"))
            && (!json.isBpe() || Boolean.TRUE.equals(settings.flag(CLEAN_UP_BPE)));
    this.line = tokenizer.encode(LINE, false);
    this.beginning = literal ? literalBeginning() : prepended();
    String named = settings.token("eos_token");
    OptionalInt last = end(literal ? named : special.getOrDefault("eos_token", named));
    this.stops = new TreeSet<>(settings.stops());
    last.ifPresent(stops::add);
    boolean omitsEos =
        literal && Boolean.FALSE.equals(settings.flag("add_eos_token")) && beginning.length > 0;
    this.end = omitsEos ? OptionalInt.empty() : last;
    this.words = json.splitsAtSpaces() ? verifiedWordCache(literal) : null;
  }

  /**
   * The tokenizer that transformers makes of these files.
   *
   * @param files with a {@code tokenizer.json}
   */
  static HuggingFaceTokenizer of(Map<String, byte[]> files) {
    return new HuggingFaceTokenizer(files, false);
  }

  /**
   * The tokenizer that follows {@code tokenizer.json} and {@code add_bos_token} as they are
   * written. It has no EOS token if there is a BOS token and {@code add_eos_token} is false.
   */
  static HuggingFaceTokenizer literal(Map<String, byte[]> files) {
    return new HuggingFaceTokenizer(files, true);
  }

  /** The word cache; null if texts cannot be encoded word by word. */
  @Nullable WordCache words() {
    return words;
  }

  NativeTokenizer library() {
    return tokenizer;
  }

  /** The texts of the special tokens by their names, such as "bos_token". */
  Map<String, String> specialByName() {
    return special;
  }

  Map<String, Integer> added() {
    return json.special();
  }

  private @Nullable WordCache verifiedWordCache(boolean literal) {
    WordCache cache =
        new WordCache(tokenizer, json.special().keySet(), json.splitsAtPunctuation(), literal);
    return Arrays.equals(cache.encode(PROBE), tokenizer.encode(PROBE, false)) ? cache : null;
  }

  private int[] literalBeginning() {
    Boolean wanted = settings.flag("add_bos_token");
    OptionalInt first = id(settings.token("bos_token"));
    if (wanted != null && (!wanted || first.isPresent())) {
      return wanted ? new int[] {first.getAsInt()} : new int[0];
    }
    return prepended();
  }

  /** The tokens that tokenizer.json prepends. Beside it, transformers ignores add_bos_token. */
  private int[] prepended() {
    int[] text = tokenizer.encode("a", false);
    int[] withSpecial = tokenizer.encode("a", true);
    for (int from = 0; from + text.length <= withSpecial.length; from++) {
      if (Arrays.equals(Arrays.copyOfRange(withSpecial, from, from + text.length), text)) {
        return Arrays.copyOf(withSpecial, from);
      }
    }
    return new int[0];
  }

  private OptionalInt end(@Nullable String named) {
    return Stream.concat(Stream.ofNullable(named), COMMON_EOS_TOKENS.stream())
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

  @Override
  public String settled(int... tokens) {
    // One invalid byte turns a whole run of byte fallback tokens into U+FFFD.
    int count = tokens.length;
    while (count > 0
        && !json.bytes().isEmpty()
        && (json.bytes().contains(tokens[count - 1])
            || tokenizer.decode(tokens[count - 1]).isEmpty())) {
      count--;
    }
    String text = tokenizer.decode(Arrays.copyOf(tokens, count));
    int end = text.length() - (text.endsWith("\uFFFD") ? 1 : 0);
    if (!cleansUp) {
      return text.substring(0, end);
    }
    for (int at = end - 1; at >= Math.max(0, end - CLEAN_UP_REACH); at--) {
      end = text.charAt(at) == ' ' ? at : end;
    }
    return cleanedUp(text.substring(0, end));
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
    settings.refuse("sanitize_control_tokens");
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
