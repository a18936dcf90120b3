package io.quorate.net;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;

/// The I/O interface for sockets. The handler and the channels of one event loop must use the same
/// transport.
public enum Transport {
  /// Linux's `epoll`: fewer system calls and copies than [#NIO].
  EPOLL {
    @Override
    public IoHandlerFactory ioHandlers() {
      return EpollIoHandler.newFactory();
    }

    @Override
    public Class<? extends SocketChannel> channelType() {
      return EpollSocketChannel.class;
    }

    @Override
    public Class<? extends ServerSocketChannel> serverChannelType() {
      return EpollServerSocketChannel.class;
    }

    @Override
    public Class<? extends ServerChannel> unixServerChannelType() {
      return EpollServerDomainSocketChannel.class;
    }

    @Override
    public SocketAddress unixAddress(Path file) {
      return new DomainSocketAddress(file.toFile());
    }
  },

  /// The JDK's selectors, for all other systems.
  NIO {
    @Override
    public IoHandlerFactory ioHandlers() {
      return NioIoHandler.newFactory();
    }

    @Override
    public Class<? extends SocketChannel> channelType() {
      return NioSocketChannel.class;
    }

    @Override
    public Class<? extends ServerSocketChannel> serverChannelType() {
      return NioServerSocketChannel.class;
    }

    @Override
    public Class<? extends ServerChannel> unixServerChannelType() {
      return NioServerDomainSocketChannel.class;
    }

    @Override
    public SocketAddress unixAddress(Path file) {
      return UnixDomainSocketAddress.of(file);
    }
  };

  /// The fastest transport that works on this machine.
  public static Transport best() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  /// The I/O handlers for an event loop group.
  public abstract IoHandlerFactory ioHandlers();

  public abstract Class<? extends SocketChannel> channelType();

  public abstract Class<? extends ServerSocketChannel> serverChannelType();

  /// The type for Unix sockets. Such a channel deletes its file when it is closed.
  public abstract Class<? extends ServerChannel> unixServerChannelType();

  /// The address of a Unix socket, as these channels expect it.
  public abstract SocketAddress unixAddress(Path file);
}
