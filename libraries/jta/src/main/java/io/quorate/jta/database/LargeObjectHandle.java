package io.quorate.jta.database;

import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/// An application's view of a large object that is read and written through its connection. It ends
/// when the connection goes back to the pool: it would work in the next borrower's transaction.
final class LargeObjectHandle implements InvocationHandler {
  private static final String ENDED = "the transaction of this large object has ended";

  private final ConnectionHandle connection;
  private final Object target;

  private LargeObjectHandle(ConnectionHandle connection, Object target) {
    this.connection = connection;
    this.target = target;
  }

  static Object of(ConnectionHandle connection, Object target, Class<?> type) {
    return Proxy.newProxyInstance(
        LargeObjectHandle.class.getClassLoader(),
        new Class<?>[] {type},
        new LargeObjectHandle(connection, target));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // views have no other identity
  public @Nullable Object invoke(
      Object view, Method method, @Nullable Object @Nullable [] arguments) throws Throwable {
    @Nullable Object[] given = arguments == null ? new Object[0] : arguments;
    String name = method.getName();
    if (method.getDeclaringClass() == Object.class) {
      return name.equals("equals")
          ? view == given[0]
          : ConnectionHandle.forward(target, method, given);
    } else if (!connection.isUsable()) {
      if (name.equals("free")) {
        return null;
      }
      throw new SQLException(ENDED, "08003");
    } else if (name.startsWith("set") || name.equals("truncate")) {
      connection.beforeWork(ConnectionHandle.ANY_WORK);
    }
    return guarded(ConnectionHandle.forward(target, method, given));
  }

  /// pgjdbc has no writers for large objects.
  private @Nullable Object guarded(@Nullable Object result) {
    if (result instanceof InputStream in) {
      return new Input(in);
    } else if (result instanceof OutputStream out) {
      return new Output(out);
    }
    return result instanceof Reader reader ? new Characters(reader) : result;
  }

  private <S> S usable(S stream) throws IOException {
    if (!connection.isUsable()) {
      throw new IOException(ENDED);
    }
    return stream;
  }

  /// The end of the transaction has closed the stream in the database.
  private void closeIfUsable(Closeable stream) throws IOException {
    if (connection.isUsable()) {
      stream.close();
    }
  }

  private final class Input extends FilterInputStream {
    Input(InputStream in) {
      super(in);
    }

    @Override
    public int read() throws IOException {
      return usable(in).read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      return usable(in).read(bytes, offset, length);
    }

    @Override
    public long skip(long count) throws IOException {
      return usable(in).skip(count);
    }

    @Override
    public synchronized void reset() throws IOException {
      usable(in).reset();
    }

    @Override
    public void close() throws IOException {
      closeIfUsable(in);
    }
  }

  private final class Output extends OutputStream {
    private final OutputStream out;

    Output(OutputStream out) {
      this.out = out;
    }

    @Override
    public void write(int value) throws IOException {
      usable(out).write(value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      usable(out).write(bytes, offset, length);
    }

    @Override
    public void flush() throws IOException {
      usable(out).flush();
    }

    @Override
    public void close() throws IOException {
      closeIfUsable(out);
    }
  }

  private final class Characters extends Reader {
    private final Reader in;

    Characters(Reader in) {
      this.in = in;
    }

    @Override
    public int read(char[] characters, int offset, int length) throws IOException {
      return usable(in).read(characters, offset, length);
    }

    @Override
    public void close() throws IOException {
      closeIfUsable(in);
    }
  }
}
