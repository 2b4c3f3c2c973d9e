#include "app/mcp/rpc_message.h"
#include "app/mcp/tool.h"
#include "app/remote/answer_pager.h"
#include "app/remote/line_reader.h"

#include <QJsonDocument>

#include <cstdint>
#include <cstdlib>

namespace {

using namespace stopline;
using namespace stopline::app;

void require(bool holds) {
    if (!holds) {
        std::abort();
    }
}

void readAsToolCall(const QByteArray& line) {
    const RpcMessage message = RpcMessage::parse(line);
    if (message.error) {
        const QByteArray reply = rpcErrorLine(message.id, *message.error);
        require(reply.count('\n') == 1 && QJsonDocument::fromJson(reply).isObject());
    }
    for (const Tool& tool : assistantTools()) {
        if (const Result<ToolPlan> plan = tool.plan(message.parameters[u"arguments"].toObject())) {
            require(!plan.value().request.verbs.join(u' ').contains(u'\n'));
            require(tool.effect != Tool::Effect::ReadOnly ||
                    (plan.value().request.readOnly && plan.value().serve.isEmpty()));
        }
    }
}

void readAsSocketMessage(const QByteArray& line) {
    if (const Result<RunRequest> request = RunRequest::decode(line)) {
        const Result<RunRequest> again = RunRequest::decode(request.value().encode());
        require(again && again.value() == request.value());
    }
    if (const Result<RunEvent> event = RunEvent::decode(line)) {
        require(AnswerPager(2).take(event.value().text.repeated(40)).toUtf8().size() <=
                AnswerPager::kPageBytes);
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    constexpr qsizetype kMostBytes = 1000;
    const QByteArray bytes(reinterpret_cast<const char*>(data), qsizetype(size));
    LineReader reader(kMostBytes);
    qsizetype lines = 0;
    for (const QByteArray& piece :
         {bytes.left(bytes.size() / 2), bytes.mid(bytes.size() / 2), QByteArray("\n")}) {
        for (const Result<QByteArray>& line : reader.take(piece)) {
            ++lines;
            if (line) {
                require(line.value().size() <= kMostBytes);
                readAsToolCall(line.value());
                readAsSocketMessage(line.value());
            }
        }
    }
    require(lines == bytes.count('\n') + 1);
    return 0;
}
