package org.estafette.device.cuda;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.estafette.notice.Texts;

/** Binding of NVRTC, CUDA's runtime compiler. Needs neither a driver nor a GPU. */
final class Nvrtc implements KernelCompiler {
  private static final int INVALID_OPTION = 5;

  private final Binding binding;
  private final String where;
  private final MethodHandle errorText;

  private Nvrtc(Binding b, String where) throws CudaUnavailableException {
    this.binding = b;
    this.where = where;
    b.declare("nvrtcVersion", JAVA_LONG, JAVA_LONG);
    b.declare(
        "nvrtcCreateProgram", JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG);
    b.declare("nvrtcCompileProgram", JAVA_LONG, JAVA_INT, JAVA_LONG);
    b.declare("nvrtcGetNumSupportedArchs", JAVA_LONG);
    b.declare("nvrtcGetSupportedArchs", JAVA_LONG);
    b.declare("nvrtcDestroyProgram", JAVA_LONG);
    b.declare("nvrtcGetProgramLogSize", JAVA_LONG, JAVA_LONG);
    b.declare("nvrtcGetProgramLog", JAVA_LONG, JAVA_LONG);
    b.declare("nvrtcGetCUBINSize", JAVA_LONG, JAVA_LONG);
    b.declare("nvrtcGetCUBIN", JAVA_LONG, JAVA_LONG);
    errorText = b.linkText("nvrtcGetErrorString");
  }

  static Nvrtc open(CudaLibraries.Found found) throws CudaUnavailableException {
    return new Nvrtc(new Binding(found.open(), found.toString()), found.toString());
  }

  static List<String> options(int architecture) {
    return List.of(
        "--std=c++17", "--gpu-architecture=sm_" + architecture, "-default-device", "-lineinfo");
  }

  /** 13010 for 13.1. */
  int version() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment major = Binding.slot(arena);
      MemorySegment minor = Binding.slot(arena);
      call("nvrtcVersion", "querying the version", major.address(), minor.address());
      return major.get(JAVA_INT, 0) * 1000 + minor.get(JAVA_INT, 0) * 10;
    }
  }

  @Override
  public boolean supports(int architecture) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment count = Binding.slot(arena);
      call("nvrtcGetNumSupportedArchs", "counting the architectures", count.address());
      MemorySegment all = arena.allocate(JAVA_INT, count.get(JAVA_INT, 0));
      call("nvrtcGetSupportedArchs", "listing the architectures", all.address());
      return Arrays.stream(all.toArray(JAVA_INT)).anyMatch(known -> known == architecture);
    }
  }

  @Override
  public String description() {
    return "NVRTC " + version() / 1000 + "." + version() % 1000 / 10 + " at " + where;
  }

  @Override
  public byte[] compile(String file, int architecture) {
    try {
      return compile(file, KernelSources.text(file), options(architecture)).cubin();
    } catch (CudaException e) {
      if (e.code() == INVALID_OPTION) {
        throw new CudaException(
            Texts.format(
                    "%s does not support GPUs of compute capability %d.%d (expected a newer"
                        + " version, up to the",
                    description(), architecture / 10, architecture % 10)
                + " driver's; see extensions/cuda/README.md for the folders searched)",
            e);
      }
      throw e;
    }
  }

  /**
   * The result of a compilation.
   *
   * @param log the compiler's output
   */
  record Compiled(byte[] cubin, String log) {}

  /** Compiles a source that may include {@link KernelSources#COMMON}. */
  Compiled compile(String name, String source, List<String> options) {
    try (Arena arena = Arena.ofConfined()) {
      long program = create(arena, name, source);
      try {
        MemorySegment pointers = arena.allocate(JAVA_LONG, options.size());
        for (int i = 0; i < options.size(); i++) {
          pointers.setAtIndex(JAVA_LONG, i, arena.allocateFrom(options.get(i)).address());
        }
        int code =
            binding.invoke("nvrtcCompileProgram", program, options.size(), pointers.address());
        String log =
            new String(bytes(arena, program, "nvrtcGetProgramLog"), StandardCharsets.UTF_8);
        log = log.replace("\0", "").strip();
        Binding.check(
            errorText,
            code,
            "nvrtcCompileProgram",
            "compiling " + name + " " + options + ":\n" + log);
        return new Compiled(bytes(arena, program, "nvrtcGetCUBIN"), log);
      } finally {
        MemorySegment handle = arena.allocateFrom(JAVA_LONG, program);
        call("nvrtcDestroyProgram", "destroying " + name, handle.address());
      }
    }
  }

  private long create(Arena arena, String name, String source) {
    MemorySegment handle = Binding.slot(arena);
    MemorySegment header = arena.allocateFrom(KernelSources.text(KernelSources.COMMON));
    MemorySegment headers = arena.allocateFrom(JAVA_LONG, header.address());
    MemorySegment names =
        arena.allocateFrom(JAVA_LONG, arena.allocateFrom(KernelSources.COMMON).address());
    call(
        "nvrtcCreateProgram",
        "reading " + name,
        handle.address(),
        arena.allocateFrom(source).address(),
        arena.allocateFrom(name).address(),
        1,
        headers.address(),
        names.address());
    return handle.get(JAVA_LONG, 0);
  }

  /** Reads a result with a function and its companion, whose name ends in "Size". */
  private byte[] bytes(Arena arena, long program, String getter) {
    MemorySegment count = Binding.slot(arena);
    call(getter + "Size", "querying a size", program, count.address());
    int length = Math.toIntExact(count.get(JAVA_LONG, 0));
    MemorySegment into = arena.allocate(Math.max(length, 1));
    call(getter, "reading the result", program, into.address());
    return into.asSlice(0, length).toArray(JAVA_BYTE);
  }

  private void call(String function, String doing, Object... arguments) {
    Binding.check(errorText, binding.invoke(function, arguments), function, doing);
  }

  @Override
  public String toString() {
    return description();
  }
}
