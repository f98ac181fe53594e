// Causal attention in bfloat16 on the tensor cores (mma.sync m16n8k16, accumulated in float32),
// without a tokens x tokens matrix in memory (FlashAttention-2; Dao, 2023). Head widths 32, 64, 96
// and 128.
//
// Blocks have four warps. Each warp keeps 16·M rows of its block's tile, and the tiles of the other
// operand pass through two buffers: one is filled (cp.async) while the other is used. A fragment
// that is loaded serves all M groups of rows, so M is 2 wherever the registers suffice.
//
// Fragment layout of m16n8k16 for lane = 4·g + t: A has rows g and g + 8, columns 2t, 2t+1, 2t+8,
// 2t+9; B (k x n) has rows 2t, 2t+1, 2t+8, 2t+9 of column g; C has rows g and g + 8, columns 2t,
// 2t+1. Two adjacent C tiles have the layout of an A fragment with 16 columns, so probabilities
// stay in registers between the two products.
//
// Rows in shared memory are padded by 16 bytes, so that the eight rows of an 8x8 tile lie in
// different banks.
#include "common.cuh"

constexpr float LOG2E = 1.4426950408889634f;

// Sizes of the tiles; CudaAttention has the same.
template <int D>
struct Tiles {
  static constexpr int forwardKeys = D <= 64 ? 64 : 32;
  static constexpr int keysM = D <= 64 ? 2 : 1;
  static constexpr int keysStep = D <= 64 ? 16 : 32;
  static constexpr int queriesStep = D <= 96 ? 32 : 16;
};

DEVICE void mma(float* c, const u32* a, u32 b0, u32 b1) {
#ifdef ESTAFETTE_EMULATED
  emulatedMma(c, a, b0, b1);
#else
  asm volatile(
      "mma.sync.aligned.m16n8k16.row.col.f32.bf16.bf16.f32 {%0,%1,%2,%3}, {%4,%5,%6,%7}, {%8,%9}, "
      "{%0,%1,%2,%3};"
      : "+f"(c[0]), "+f"(c[1]), "+f"(c[2]), "+f"(c[3])
      : "r"(a[0]), "r"(a[1]), "r"(a[2]), "r"(a[3]), "r"(b0), "r"(b1));
#endif
}

// Loads four 8x8 tiles, one into each register; lanes 8i … 8i+7 provide the addresses of the rows
// of tile i.
DEVICE void loadTiles(u32* r, const bf16* row) {
#ifdef ESTAFETTE_EMULATED
  emulatedLoadTiles(r, row, false);
#else
  u32 address = (u32)__cvta_generic_to_shared(row);
  asm volatile("ldmatrix.sync.aligned.m8n8.x4.shared.b16 {%0,%1,%2,%3}, [%4];"
               : "=r"(r[0]), "=r"(r[1]), "=r"(r[2]), "=r"(r[3])
               : "r"(address)
               : "memory");
#endif
}

// The same with each tile transposed.
DEVICE void loadTransposed(u32* r, const bf16* row) {
#ifdef ESTAFETTE_EMULATED
  emulatedLoadTiles(r, row, true);
#else
  u32 address = (u32)__cvta_generic_to_shared(row);
  asm volatile("ldmatrix.sync.aligned.m8n8.x4.trans.shared.b16 {%0,%1,%2,%3}, [%4];"
               : "=r"(r[0]), "=r"(r[1]), "=r"(r[2]), "=r"(r[3])
               : "r"(address)
               : "memory");
#endif
}

// Starts copying SIZE bytes (4 or 16) to shared memory, or zeros if there is nothing to copy.
template <int SIZE>
DEVICE void copyLater(void* to, const void* from, bool there) {
#ifdef ESTAFETTE_EMULATED
  emulatedCopy(to, from, SIZE, there ? SIZE : 0);
#else
  u32 address = (u32)__cvta_generic_to_shared(to);
  if (SIZE == 16) {
    asm volatile("cp.async.cg.shared.global [%0], [%1], 16, %2;"
                 :
                 : "r"(address), "l"(from), "r"(there ? 16 : 0)
                 : "memory");
  } else {
    asm volatile("cp.async.ca.shared.global [%0], [%1], 4, %2;"
                 :
                 : "r"(address), "l"(from), "r"(there ? 4 : 0)
                 : "memory");
  }
#endif
}

// Waits for the copies that this thread has started. Other threads' copies are visible after a
// barrier.
DEVICE void awaitCopies() {
#ifdef ESTAFETTE_EMULATED
  emulatedAwaitCopies();
#else
  asm volatile("cp.async.wait_all;" : : : "memory");
#endif
}

DEVICE float exp2Fast(float x) {
#ifdef ESTAFETTE_EMULATED
  return exp2f(x);
#else
  float y;
  asm("ex2.approx.ftz.f32 %0, %1;" : "=f"(y) : "f"(x));
  return y;
#endif
}

// Starts copying COUNT rows of D elements to shared memory, with zeros past the end.
template <int D, int COUNT>
DEVICE void fetch(bf16* to, const bf16* from, int ld, int first, int tokens) {
  for (int i = threadIdx.x; i < COUNT * (D / 8); i += 128) {
    int r = i / (D / 8), c = i % (D / 8) * 8;
    bool there = first + r < tokens;
    copyLater<16>(to + r * (D + 8) + c, there ? from + (u64)(first + r) * ld + c : from, there);
  }
}

template <int M, int N>
DEVICE void clear(float (&acc)[M][N][4]) {
#pragma unroll
  for (int m = 0; m < M; m++) {
#pragma unroll
    for (int n = 0; n < N; n++) acc[m][n][0] = acc[m][n][1] = acc[m][n][2] = acc[m][n][3] = 0;
  }
}

// acc (16·M x 8·N) = (rows row … row+16·M-1 of a) · (rows 0 … 8·N-1 of b)T.
template <int D, int M, int N>
DEVICE void productT(float (&acc)[M][N][4], const bf16* a, int row, const bf16* b) {
  int lane = threadIdx.x & 31;
  const bf16* left = a + (row + (lane & 15)) * (D + 8) + (lane >> 4) * 8;
  const bf16* right = b + ((lane & 7) + (lane >> 4) * 8) * (D + 8) + (lane >> 3 & 1) * 8;
  clear(acc);
#pragma unroll
  for (int k = 0; k < D; k += 16) {
    u32 x[M][4];
#pragma unroll
    for (int m = 0; m < M; m++) loadTiles(x[m], left + 16 * m * (D + 8) + k);
#pragma unroll
    for (int n = 0; n < N; n += 2) {
      u32 y[4];
      loadTiles(y, right + 8 * n * (D + 8) + k);
#pragma unroll
      for (int m = 0; m < M; m++) {
        mma(acc[m][n], x[m], y[0], y[1]);
        mma(acc[m][n + 1], x[m], y[2], y[3]);
      }
    }
  }
}

// acc (16·M x D) += p (16·M x 8·N, the accumulators of another product) · b (8·N x D).
template <int D, int M, int N>
DEVICE void accumulate(float (&acc)[M][D / 8][4], float (&p)[M][N][4], const bf16* b) {
  int lane = threadIdx.x & 31;
  const bf16* right = b + (lane & 15) * (D + 8) + (lane >> 4) * 8;
#pragma unroll
  for (int k = 0; k < N; k += 2) {
    u32 x[M][4];
#pragma unroll
    for (int m = 0; m < M; m++) {
      x[m][0] = pack(p[m][k][0], p[m][k][1]);
      x[m][1] = pack(p[m][k][2], p[m][k][3]);
      x[m][2] = pack(p[m][k + 1][0], p[m][k + 1][1]);
      x[m][3] = pack(p[m][k + 1][2], p[m][k + 1][3]);
    }
#pragma unroll
    for (int n = 0; n < D / 8; n += 2) {
      u32 y[4];
      loadTransposed(y, right + 8 * k * (D + 8) + 8 * n);
#pragma unroll
      for (int m = 0; m < M; m++) {
        mma(acc[m][n], x[m], y[0], y[1]);
        mma(acc[m][n + 1], x[m], y[2], y[3]);
      }
    }
  }
}

template <int D>
DEVICE void write(
    bf16* to, float (&acc)[D / 8][4], int ld, int row, int tokens, float low, float high) {
  int g = (threadIdx.x & 31) >> 2, t = threadIdx.x & 3;
#pragma unroll
  for (int n = 0; n < D / 8; n++) {
    int c = 8 * n + 2 * t;
    if (row + g < tokens) {
      *(u32*)(to + (u64)(row + g) * ld + c) = pack(acc[n][0] * low, acc[n][1] * low);
    }
    if (row + g + 8 < tokens) {
      *(u32*)(to + (u64)(row + g + 8) * ld + c) = pack(acc[n][2] * high, acc[n][3] * high);
    }
  }
}

DEVICE float quadMax(float x) {
  x = fmaxf(x, __shfl_xor_sync(ALL_LANES, x, 1));
  return fmaxf(x, __shfl_xor_sync(ALL_LANES, x, 2));
}

DEVICE float quadSum(float x) {
  x += __shfl_xor_sync(ALL_LANES, x, 1);
  return x + __shfl_xor_sync(ALL_LANES, x, 2);
}

// Blocks (tile of 64·M queries, head, sequence); keys and values come in tiles of KEYS.
template <int D, int M, int KEYS>
DEVICE void forward(bf16* out, float* lse, const bf16* qkv, Shape s) {
  constexpr int ROWS = 64 * M, TILE = KEYS * (D + 8);
  bf16* q = (bf16*)dynamicShared;
  bf16* buffers = q + ROWS * (D + 8);
  int first = (gridDim.x - 1 - blockIdx.x) * ROWS, head = blockIdx.y, sequence = blockIdx.z;
  int width = s.heads * D, ld = s.ld();
  int row = (threadIdx.x >> 5) * 16 * M, g = (threadIdx.x & 31) >> 2, t = threadIdx.x & 3;
  int begin = s.firstKey(first, KEYS), end = first + ROWS < s.tokens ? first + ROWS : s.tokens;
  const bf16* base = qkv + (u64)sequence * s.tokens * ld;
  const bf16* keys = base + s.keys(head);
  auto bring = [&](int key, int buffer) {
    bf16* to = buffers + 2 * TILE * buffer;
    fetch<D, KEYS>(to, keys, ld, key, s.tokens);
    fetch<D, KEYS>(to + TILE, keys + s.keyHeads * D, ld, key, s.tokens);
  };
  fetch<D, ROWS>(q, base + head * D, ld, first, s.tokens);
  bring(begin, 0);
  float acc[M][D / 8][4], max[M][2], sum[M][2];
  clear(acc);
#pragma unroll
  for (int m = 0; m < M; m++) {
    max[m][0] = max[m][1] = -INFINITY;
    sum[m][0] = sum[m][1] = 0;
  }
  float factor = s.scale * LOG2E;
  int buffer = 0;
  for (int key = begin; key < end; key += KEYS, buffer ^= 1) {
    awaitCopies();
    // All threads now see this tile, and none still reads the other buffer.
    __syncthreads();
    if (key + KEYS < end) bring(key + KEYS, buffer ^ 1);
    if (key >= first + row + 16 * M) continue;  // This warp's queries see none of these keys.
    const bf16* k = buffers + 2 * TILE * buffer;
    float p[M][KEYS / 8][4];
    productT<D>(p, q, row, k);
    // Whether some of these queries don't see all of these keys.
    bool edge = key + KEYS > first + row + 1 || first + row + 16 * M - key > s.window;
#pragma unroll
    for (int m = 0; m < M; m++) {
#pragma unroll
      for (int h = 0; h < 2; h++) {
        int at = first + row + 16 * m + g + 8 * h;
        float highest = max[m][h];
#pragma unroll
        for (int n = 0; n < KEYS / 8; n++) {
#pragma unroll
          for (int i = 2 * h; i < 2 * h + 2; i++) {
            int column = key + 8 * n + 2 * t + (i & 1);
            bool seen = !edge || s.sees(at, column);
            p[m][n][i] = seen ? p[m][n][i] * factor : -INFINITY;
            highest = fmaxf(highest, p[m][n][i]);
          }
        }
        highest = quadMax(highest);
        // With a window, a query may see nothing of its first tiles.
        float shift = highest == -INFINITY ? 0 : highest;
        float keep = exp2Fast(max[m][h] - shift);
        max[m][h] = highest;
        float part = 0;
#pragma unroll
        for (int n = 0; n < KEYS / 8; n++) {
#pragma unroll
          for (int i = 2 * h; i < 2 * h + 2; i++) {
            p[m][n][i] = exp2Fast(p[m][n][i] - shift);
            part += p[m][n][i];
          }
        }
        sum[m][h] = sum[m][h] * keep + part;
#pragma unroll
        for (int n = 0; n < D / 8; n++) {
          acc[m][n][2 * h] *= keep;
          acc[m][n][2 * h + 1] *= keep;
        }
      }
    }
    accumulate<D>(acc, p, k + TILE);
  }
  float* stats = lse + ((u64)sequence * s.heads + head) * s.tokens;
  bf16* to = out + (u64)sequence * s.tokens * width + head * D;
#pragma unroll
  for (int m = 0; m < M; m++) {
    float low = quadSum(sum[m][0]), high = quadSum(sum[m][1]);
    int at = first + row + 16 * m;
    write<D>(to, acc[m], width, at, s.tokens, 1 / low, 1 / high);
    if (t == 0) {
      if (at + g < s.tokens) stats[at + g] = (max[m][0] + log2f(low)) / LOG2E;
      if (at + g + 8 < s.tokens) stats[at + g + 8] = (max[m][1] + log2f(high)) / LOG2E;
    }
  }
}

// Blocks (tile of 64·M keys, head with keys, sequence): dK and dV, over all heads that share them.
// All products are transposed: rows are keys. Queries come in tiles of STEP.
template <int D, int M, int STEP>
DEVICE void backwardKeys(
    bf16* dQkv, const bf16* dOut, const float* lse, const float* delta, const bf16* qkv, Shape s) {
  constexpr int ROWS = 64 * M, TILE = STEP * (D + 8);
  bf16* k = (bf16*)dynamicShared;
  bf16* v = k + ROWS * (D + 8);
  bf16* buffers = v + ROWS * (D + 8);
  float* stats = (float*)(buffers + 4 * TILE);
  int key = blockIdx.x * ROWS, group = s.heads / s.keyHeads, sequence = blockIdx.z;
  int width = s.heads * D, ld = s.ld(), values = s.keyHeads * D;
  int row = (threadIdx.x >> 5) * 16 * M, g = (threadIdx.x & 31) >> 2, t = threadIdx.x & 3;
  int head = blockIdx.y * group, lastHead = head + group - 1, end = s.lastQuery(key, ROWS);
  u64 start = (u64)sequence * s.tokens;
  int place = s.keys(head);
  auto bring = [&](int of, int query, int buffer) {
    bf16* to = buffers + 2 * TILE * buffer;
    fetch<D, STEP>(to, qkv + start * ld + of * D, ld, query, s.tokens);
    fetch<D, STEP>(to + TILE, dOut + start * width + of * D, width, query, s.tokens);
    if (threadIdx.x < STEP) {
      int at = query + threadIdx.x;
      bool there = at < s.tokens;
      u64 from = start * s.heads + (u64)of * s.tokens + (there ? at : 0);
      float* both = stats + 2 * STEP * buffer + threadIdx.x;
      copyLater<4>(both, lse + from, there);
      copyLater<4>(both + STEP, delta + from, there);
    }
  };
  fetch<D, ROWS>(k, qkv + start * ld + place, ld, key, s.tokens);
  fetch<D, ROWS>(v, qkv + start * ld + place + values, ld, key, s.tokens);
  bring(head, key, 0);
  float dk[M][D / 8][4], dv[M][D / 8][4];
  clear(dk);
  clear(dv);
  int buffer = 0, next;
  for (int query = key; head <= lastHead; query = next, buffer ^= 1) {
    awaitCopies();
    __syncthreads();
    next = query + STEP;
    if (next >= end) {
      next = key;
      head++;
    }
    if (head <= lastHead) bring(head, next, buffer ^ 1);
    if (query + STEP <= key + row) continue;  // None of these queries sees this warp's keys.
    const bf16* q = buffers + 2 * TILE * buffer;
    const float* l = stats + 2 * STEP * buffer;
    float p[M][STEP / 8][4], ds[M][STEP / 8][4];
    productT<D>(p, k, row, q);
    productT<D>(ds, v, row, q + TILE);
#pragma unroll
    for (int n = 0; n < STEP / 8; n++) {
#pragma unroll
      for (int i = 0; i < 2; i++) {
        int column = 8 * n + 2 * t + i, at = query + column;
        float shift = l[column] * LOG2E, dot = l[STEP + column];
#pragma unroll
        for (int m = 0; m < M; m++) {
#pragma unroll
          for (int h = 0; h < 2; h++) {
            int e = 2 * h + i;
            bool seen = at < s.tokens && s.sees(at, key + row + 16 * m + g + 8 * h);
            p[m][n][e] = seen ? exp2Fast(p[m][n][e] * (s.scale * LOG2E) - shift) : 0;
            ds[m][n][e] = p[m][n][e] * (ds[m][n][e] - dot) * s.scale;
          }
        }
      }
    }
    accumulate<D>(dv, p, q + TILE);
    accumulate<D>(dk, ds, q);
  }
  bf16* to = dQkv + start * ld + place;
#pragma unroll
  for (int m = 0; m < M; m++) {
    write<D>(to, dk[m], ld, key + row + 16 * m, s.tokens, 1, 1);
    write<D>(to + values, dv[m], ld, key + row + 16 * m, s.tokens, 1, 1);
  }
}

// Blocks (tile of 64·M queries, head, sequence): dQ. Keys come in tiles of STEP.
template <int D, int M, int STEP>
DEVICE void backwardQueries(
    bf16* dQkv, const bf16* dOut, const float* lse, const float* delta, const bf16* qkv, Shape s) {
  constexpr int ROWS = 64 * M, TILE = STEP * (D + 8);
  bf16* q = (bf16*)dynamicShared;
  bf16* dO = q + ROWS * (D + 8);
  bf16* buffers = dO + ROWS * (D + 8);
  int query = (gridDim.x - 1 - blockIdx.x) * ROWS, head = blockIdx.y, sequence = blockIdx.z;
  int width = s.heads * D, ld = s.ld();
  int row = (threadIdx.x >> 5) * 16 * M, g = (threadIdx.x & 31) >> 2, t = threadIdx.x & 3;
  int begin = s.firstKey(query, STEP), end = query + ROWS < s.tokens ? query + ROWS : s.tokens;
  u64 start = (u64)sequence * s.tokens;
  const bf16* keys = qkv + start * ld + s.keys(head);
  u64 of = ((u64)sequence * s.heads + head) * s.tokens;
  auto bring = [&](int key, int buffer) {
    bf16* to = buffers + 2 * TILE * buffer;
    fetch<D, STEP>(to, keys, ld, key, s.tokens);
    fetch<D, STEP>(to + TILE, keys + s.keyHeads * D, ld, key, s.tokens);
  };
  fetch<D, ROWS>(q, qkv + start * ld + head * D, ld, query, s.tokens);
  fetch<D, ROWS>(dO, dOut + start * width + head * D, width, query, s.tokens);
  bring(begin, 0);
  float shift[M][2], dot[M][2];
#pragma unroll
  for (int m = 0; m < M; m++) {
#pragma unroll
    for (int h = 0; h < 2; h++) {
      int at = query + row + 16 * m + g + 8 * h;
      shift[m][h] = at < s.tokens ? lse[of + at] * LOG2E : 0;
      dot[m][h] = at < s.tokens ? delta[of + at] : 0;
    }
  }
  float dq[M][D / 8][4];
  clear(dq);
  int buffer = 0;
  for (int key = begin; key < end; key += STEP, buffer ^= 1) {
    awaitCopies();
    __syncthreads();
    if (key + STEP < end) bring(key + STEP, buffer ^ 1);
    if (key >= query + row + 16 * M) continue;
    const bf16* k = buffers + 2 * TILE * buffer;
    float p[M][STEP / 8][4], ds[M][STEP / 8][4];
    productT<D>(p, q, row, k);
    productT<D>(ds, dO, row, k + TILE);
#pragma unroll
    for (int m = 0; m < M; m++) {
#pragma unroll
      for (int n = 0; n < STEP / 8; n++) {
#pragma unroll
        for (int i = 0; i < 4; i++) {
          int column = key + 8 * n + 2 * t + (i & 1), at = query + row + 16 * m + g + 8 * (i >> 1);
          bool seen = at < s.tokens && s.sees(at, column);
          float e =
              seen ? exp2Fast(p[m][n][i] * (s.scale * LOG2E) - shift[m][i >> 1]) : 0;
          ds[m][n][i] = e * (ds[m][n][i] - dot[m][i >> 1]) * s.scale;
        }
      }
    }
    accumulate<D>(dq, ds, k);
  }
  bf16* to = dQkv + start * ld + head * D;
#pragma unroll
  for (int m = 0; m < M; m++) {
    write<D>(to, dq[m], ld, query + row + 16 * m, s.tokens, 1, 1);
  }
}

#define ATTENTION(D)                                                                              \
  KERNEL void __launch_bounds__(128) attention_b##D(                                              \
      bf16* out, float* lse, const bf16* qkv, int tokens, int heads, float scale, int keyHeads,   \
      int window) {                                                                               \
    forward<D, 2, Tiles<D>::forwardKeys>(                                                         \
        out, lse, qkv, Shape{tokens, heads, D, scale, keyHeads, window});                         \
  }                                                                                               \
  KERNEL void __launch_bounds__(128) attention_keys_b##D(                                         \
      bf16* dQkv, const bf16* dOut, const float* lse, const float* delta, const bf16* qkv,        \
      int tokens, int heads, float scale, int keyHeads, int window) {                             \
    backwardKeys<D, Tiles<D>::keysM, Tiles<D>::keysStep>(                                         \
        dQkv, dOut, lse, delta, qkv, Shape{tokens, heads, D, scale, keyHeads, window});           \
  }                                                                                               \
  KERNEL void __launch_bounds__(128) attention_queries_b##D(                                      \
      bf16* dQkv, const bf16* dOut, const float* lse, const float* delta, const bf16* qkv,        \
      int tokens, int heads, float scale, int keyHeads, int window) {                             \
    backwardQueries<D, 2, Tiles<D>::queriesStep>(                                                 \
        dQkv, dOut, lse, delta, qkv, Shape{tokens, heads, D, scale, keyHeads, window});           \
  }

ATTENTION(32)
ATTENTION(64)
ATTENTION(96)
ATTENTION(128)
