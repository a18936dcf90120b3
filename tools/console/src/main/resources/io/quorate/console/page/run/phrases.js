// What happens in a run, in the user's language. The names of messages are those of the papers and stay as they are.

import { language } from "quorate/settings";

/** A pattern and its Chinese on each line. */
const CHINESE = String.raw`
is asked to commit = 被要求提交
propose (.*) = 提议 $1
read (\S+) = 读取 $1
change to (\S+) = 成员变更为 $1
transfer to (\S+) = 移交给 $1
client (\d+): (.*) = 客户端 $1：$2
crashes = 崩溃
crashes before step (\d+) = 在第 $1 步之前崩溃
is killed = 被终止
loses power = 断电
starts = 启动
restarts with the log (.*) = 带着日志重启：$1
pauses = 暂停
goes on = 继续运行
(\S+ )?is cut off = $1被隔离
(\S+) is down = $1 已停机
dropped = 丢弃
(\[.*\])? ?can be reached again = $1 恢复连接
loses its connection to (\S+) = 失去与 $1 的连接
has a slow disk = 磁盘变慢
has a fast disk = 磁盘恢复正常
duplicates messages = 重复发送消息
reverses messages = 颠倒消息的顺序
all faults end = 所有故障结束
kill: node (\S+) = 故障：终止 $1
partition: side (.*) = 故障：$1 与其他节点隔离
power loss: node (\S+), .* = 故障：$1 断电
(\d+) ms pass = 经过 $1 毫秒
calls its resource: (\S+) = 调用它的资源：$1
decides: commit = 决定提交
decides: abort = 决定中止
forces (.*) = 强制写盘：$1
writes (.*) = 写入：$1
has written = 已写盘
has finished = 已完成
ends = 结束
is told to take over = 被要求接管
is blocked: only (.*) or the coordinator can know = 被阻塞：只有 $1 或协调者可能知道结果
has made a snapshot at (\S+) = 在 $1 处生成快照
has received the snapshot at (\S+) of (\S+) = 收到 $2 在 $1 处的快照
follower, (.*) = 跟随者，$1
pre-candidate, (.*) = 预候选者，$1
candidate, (.*) = 候选者，$1
leader, (.*) = 领导者，$1
election timer = 选举定时器
heartbeat timer = 心跳定时器
check quorum timer = 法定人数检查定时器
next round timer = 下一轮定时器
idle = 空闲
preparing = 正在准备
in doubt = 存疑
collects votes = 收集投票
collects reports = 收集报告
learns the votes = 得知投票
asks = 询问
checking = 正在检查
waiting = 等待
waits for the decision = 等待决定
pre-commits = 预提交
pre-committed = 已预提交
pre-aborted = 已预中止
elects (.*) = 选举 $1
acceptor = 接受者
unknown = 未知
commit = 提交
abort = 中止
log = 日志
members = 成员
status = 状态
(?:is|(.*)) in doubt = $1 不知道结果
(.*) committed and (.*) aborted = $1 提交，而 $2 中止
committed, but only (.*) had voted yes = 已提交，但只有 $1 赞成
(\S+) has (.*) and (\S+) has (.*) at index (\d+) = 在索引 $5 处，$1 有 $2，而 $3 有 $4
nothing = 无
yes = 是
no = 否
`.trim().split("\n").map((line) => line.split(" = ")).map(([pattern, chinese]) => [new RegExp(`^${pattern}$`), chinese]);

/** The text in the user's language, as far as it is known. */
export function phrase(text = "") {
  const plain = text.replace(/^([A-Z]\w+)\[(.*)\]$/, (_, name, values) => `${words(name)}: ${values.replaceAll("=", " ")}`);
  if (language() !== "zh") {
    return plain;
  }
  const [pattern, chinese] = CHINESE.find(([each]) => each.test(plain)) ?? [];
  return pattern ? plain.replace(pattern, chinese).trim() : plain;
}

/** `PowerLoss` as `power loss`. */
function words(name) {
  return name.replace(/(?!^)([A-Z])/g, " $1").toLowerCase();
}
