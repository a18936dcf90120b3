package io.quorate.bytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// An [Encoder] and the [Decoder] that reads what it wrote.
class EncoderTest {
  private static final Bytes ABC = Bytes.utf8("abc");

  private final Encoder encoder = new Encoder();

  private void encodeAll() {
    encoder.u8(200).flag(true).u16(0xfedc).u32(-2).u64(Long.MIN_VALUE + 7);
    encoder.varint(0).varint(300).varint(-1).bytes(ABC).bytes(Bytes.EMPTY).raw(ABC).text("äb");
  }

  private static <E extends Exception> void assertAll(Decoder<E> in) throws E {
    assertThat(in.u8()).isEqualTo(200);
    assertThat(in.flag()).isTrue();
    assertThat(in.u16()).isEqualTo(0xfedc);
    assertThat(in.u32()).isEqualTo(-2);
    assertThat(in.u64()).isEqualTo(Long.MIN_VALUE + 7);
    assertThat(in.varint()).isZero();
    assertThat(in.varint()).isEqualTo(300);
    assertThat(in.varint()).isEqualTo(-1);
  }

  @Test
  void every_value_is_decoded_as_it_was_encoded() {
    encodeAll();
    Decoder<IllegalArgumentException> in = decoder(encoder.toBytes());
    assertAll(in);
    assertThat(in.bytes()).isEqualTo(ABC);
    assertThat(in.bytes()).isEqualTo(Bytes.EMPTY);
    assertThat(in.raw(3)).isEqualTo(ABC);
    assertThat(in.text()).isEqualTo("äb");
    assertThat(in.atEnd()).isTrue();
    in.expectEnd();
  }

  @Test
  void a_stream_is_read_only_as_far_as_needed() throws IOException {
    encodeAll();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    encoder.writeTo(out);
    assertThat(encoder.size()).isZero();
    ByteArrayInputStream stream = new ByteArrayInputStream(out.toByteArray());
    assertAll(Decoder.of(stream));
    assertThat(stream.readNBytes(5)).containsExactly(3, 'a', 'b', 'c', 0);
    Decoder<IOException> rest = Decoder.of(stream);
    assertThat(rest.raw(3)).isEqualTo(ABC);
    assertThat(rest.text()).isEqualTo("äb");
    assertThatThrownBy(rest::u8).isInstanceOf(IOException.class).hasMessageContaining("too early");
  }

  @Test
  void payloads_are_referred_to_and_not_copied() {
    Parcel parcel = encoder.u8(1).payload(ABC).toParcel();
    assertThat(parcel).isEqualTo(new Parcel(Bytes.wrap(new byte[] {1}), List.of(ABC)));
    Decoder<IllegalArgumentException> in = Decoder.of(parcel, IllegalArgumentException::new);
    assertThat(in.u8()).isEqualTo(1);
    assertThatThrownBy(in::expectEnd).isInstanceOf(IllegalArgumentException.class);
    assertThat(in.payload()).isSameAs(ABC);
    assertThatThrownBy(in::payload).isInstanceOf(IllegalArgumentException.class);
    assertThat(encoder.toParcel()).as("it has been cleared").isEqualTo(new Parcel(Bytes.EMPTY));
  }

  @Test
  void an_announced_length_is_enforced() {
    assertThat(Encoder.ofLength(3).raw(ABC).toBytes()).isEqualTo(ABC);
    assertThatThrownBy(Encoder.ofLength(4).raw(ABC)::toBytes)
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> Encoder.ofLength(2).raw(ABC))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void a_buffer_grows_with_its_content() {
    Bytes large = Bytes.wrap(new byte[5000]);
    encoder.u32(0).raw(large).u64(7).setU32(0, 9);
    Decoder<IllegalArgumentException> in = decoder(encoder.toBytes());
    assertThat(in.u32()).isEqualTo(9);
    assertThat(in.raw(5000)).isEqualTo(large);
    assertThat(in.u64()).isEqualTo(7);
  }

  /// Formats that were once written with [DataOutputStream] keep their bytes.
  @Test
  void texts_are_encoded_as_java_does() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      StringBuilder text = new StringBuilder("\0ä€😀");
      for (int length = random.nextInt(20); length > 0; length--) {
        text.append((char) random.nextInt(0x10000));
      }
      ByteArrayOutputStream java = new ByteArrayOutputStream();
      new DataOutputStream(java).writeUTF(text.toString());
      encoder.clear();
      assertThat(encoder.text(text.toString()).toBytes()).isEqualTo(Bytes.wrap(java.toByteArray()));
      assertThat(decoder(encoder.toBytes()).text()).isEqualTo(text.toString());
    }
  }

  @Test
  void a_text_that_is_too_long_is_refused_and_leaves_no_trace() {
    encoder.u8(1);
    assertThatThrownBy(() -> encoder.text("ä".repeat(32_768)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("65536 bytes");
    assertThat(encoder.size()).isEqualTo(1);
    assertThat(decoder(encoder.text("ä".repeat(32_767)).toBytes()).u8()).isEqualTo(1);
  }

  // ---- malformed input

  @Test
  void a_length_or_count_beyond_the_input_is_refused() {
    for (int count : new int[] {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 3}) {
      Bytes input = new Encoder().u32(count).u32(0).toBytes();
      assertThatThrownBy(() -> decoder(input).count(2)).hasMessageContaining("at byte 4 of 8");
      assertThatThrownBy(() -> decoder(input).raw(count == 3 ? 9 : count))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(decoder(new Encoder().u32(2).u32(0).toBytes()).count(2)).isEqualTo(2);
    for (long count : new long[] {-1, 2, 1L << 32}) {
      assertThatThrownBy(() -> decoder(new Encoder().varint(count).u8(0).toBytes()).bytes())
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void malformed_numbers_flags_and_texts_are_refused() {
    int[][] varints = {
      {255, 255, 255, 255, 255, 255, 255, 255, 255, 2},
      {128, 128, 128, 128, 128, 128, 128, 128, 128, 128, 0},
      {128}
    };
    for (int[] varint : varints) {
      assertThatThrownBy(() -> decoder(bytes(varint)).varint())
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThatThrownBy(() -> decoder(bytes(2)).flag()).hasMessageContaining("a flag of 2");
    int[][] texts = {
      {0, 1}, {0, 1, 0x80}, {0, 1, 0xc3}, {0, 2, 0xc3, 'a'}, {0, 2, 0xe2, 0x82}, {0, 1, 0xff}
    };
    for (int[] text : texts) {
      assertThatThrownBy(() -> decoder(bytes(text)).text())
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private static Decoder<IllegalArgumentException> decoder(Bytes bytes) {
    return Decoder.of(bytes, IllegalArgumentException::new);
  }

  private static Bytes bytes(int... values) {
    Encoder encoder = new Encoder();
    for (int value : values) {
      encoder.u8(value);
    }
    return encoder.toBytes();
  }
}
