#include "app/dap/request_runner.h"

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using enum Field::Type;

RequestRunner::RequestRunner(Client& client, Dispatcher& dispatcher)
    : m_client(client), m_dispatcher(dispatcher) {
    connect(&client, &Client::received, this, &RequestRunner::onReceived);
    add({.name = u"cancel",
         .fields = {{u"requestId", Integer}, {u"progressId", Text}},
         .handler = std::bind_front(&RequestRunner::cancel, this)});
}

void RequestRunner::add(RequestType type) {
    const QString name = type.name.toString();
    m_types.emplace(name, std::move(type));
}

void RequestRunner::abandonAll() {
    m_byRequest.clear();
    m_invocations.deleteAll();
}

Status RequestRunner::admit(const Incoming& incoming) const {
    if (!incoming.problem.isEmpty()) {
        return failure(incoming.problem);
    }
    const QJsonObject& message = incoming.message;
    if (message[u"type"].toString() != u"request") {
        return failure(u"`type` must be \"request\"."_s);
    }
    if (Status envelope =
            checkFields(message, {{u"seq", Integer, true}, {u"command", Text, true}, {u"arguments", Object}});
        !envelope) {
        return envelope;
    }
    const auto type = m_types.find(message[u"command"].toString());
    if (type == m_types.end()) {
        return failure(u"Stopline does not support the request `%1`."_s.arg(message[u"command"].toString()));
    }
    return checkFields(message[u"arguments"].toObject(), type->second.fields);
}

void RequestRunner::onReceived(const Incoming& incoming) {
    const QJsonObject& message = incoming.message;
    if (const Status admitted = admit(incoming); !admitted) {
        m_client.refuse(message, admitted.error(), true);
        return;
    }
    const RequestType& type = m_types.at(message[u"command"].toString());
    const auto request = std::make_shared<Request>(Request{message[u"arguments"].toObject()});
    ScriptLine line = makeScriptLine(std::make_shared<Command>(
        Command{.usage = type.name, .help = {}, .handler = [&type, request](Context& c) {
                    return type.handler(c, *request);
                }}));
    line.within = std::chrono::minutes(2); // a gdb that is replaced drops its callbacks
    Invocation* invocation = create(line);
    const qint64 number = message[u"seq"].toInteger();
    m_byRequest[number] = invocation;
    connect(invocation, &Invocation::finished, this, [this, invocation, message, number, request, &type] {
        m_byRequest.erase(number);
        const Reply& reply = invocation->reply();
        if (reply.error) {
            m_client.refuse(message, *reply.error, type.prominentErrors);
            return;
        }
        m_client.respond(message, reply.data());
        if (request->afterResponse) {
            request->afterResponse();
        }
    });
    invocation->start();
}

QPointer<Invocation> RequestRunner::startVerb(const QString& verb,
                                              const std::function<void(const Reply&)>& done) {
    Invocation* invocation = create(m_dispatcher.line(verb.section(u' ', 0, 0), verb.section(u' ', 1)));
    connect(invocation, &Invocation::finished, this, [invocation, done] { done(invocation->reply()); });
    invocation->start();
    return invocation;
}

Invocation* RequestRunner::create(const ScriptLine& line) {
    auto* invocation = new Invocation(m_dispatcher, line, this);
    m_invocations.add(invocation);
    connect(invocation, &Invocation::finished, invocation, &QObject::deleteLater);
    if (m_client.supports(u"supportsProgressReporting")) {
        reportProgress(invocation);
    }
    return invocation;
}

void RequestRunner::reportProgress(Invocation* invocation) {
    const QString id = QString::number(++m_progressCount);
    connect(invocation, &Invocation::progressed, this, [this, invocation, id](const QString& text) {
        if (text.isEmpty()) {
            return;
        }
        QJsonObject body{{u"progressId"_s, id}, {u"message"_s, text}};
        const bool first = m_byProgress.emplace(id, invocation).second;
        if (first) {
            body[u"title"] = u"Stopline"_s;
            body[u"cancellable"] = true;
        }
        m_client.notify(first ? u"progressStart"_s : u"progressUpdate"_s, body);
    });
    const auto end = [this, id] {
        if (m_byProgress.erase(id) > 0) {
            m_client.notify(u"progressEnd"_s, {{u"progressId"_s, id}});
        }
    };
    connect(invocation, &Invocation::finished, this, end);
    connect(invocation, &QObject::destroyed, this, end);
}

Task<> RequestRunner::cancel(Context& /*c*/, Request& request) {
    if (const auto found = m_byRequest.find(request[u"requestId"].toInt(-1)); found != m_byRequest.end()) {
        found->second->cancel();
    }
    if (const auto found = m_byProgress.find(request[u"progressId"].toString());
        found != m_byProgress.end()) {
        found->second->cancel();
    }
    co_return Unit{};
}

} // namespace stopline::app::dap
