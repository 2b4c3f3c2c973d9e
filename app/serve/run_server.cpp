#include "app/serve/run_server.h"

#include "app/batch/json_lines.h"
#include "app/dispatch/front_end_state.h"
#include "app/prompt/pdb_words.h"
#include "app/script/selected_frame.h"
#include "app/serve/run_state.h"

#include <QCoreApplication>
#include <QDir>

#include <sys/socket.h>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

RunServer::RunServer(UsesAll session, const Registry& registry, DispatchOptions options,
                     std::shared_ptr<RunClaim> claim)
    : m_session(session), m_claim(std::move(claim)), m_listener(m_claim->listener(), QSocketNotifier::Read),
      m_dispatcher(session, registry, completed(std::move(options))),
      m_watchers(m_dispatcher, [this] { m_performer.showDisplays(); }) {
    m_dispatcher.state<RecordingUse>();
    m_dispatcher.frontEnd().rememberSources(session);
    connect(&m_listener, &QSocketNotifier::activated, this, &RunServer::accept);
    m_renewal.callOnTimeout(this, [this] {
        if (m_claim->renew()) {
            m_listener.setSocket(m_claim->listener());
            m_listener.setEnabled(true);
        }
    });
    m_renewal.start(std::chrono::seconds(1));
    connect(&m_performer, &RequestPerformer::acted, this, [this](const ScriptLine& line, const Reply& reply) {
        if (!reply.text.isEmpty()) {
            announce({RunEvent::Kind::Text, reply.text.join(u'\n')}, replyJsonLine(line, reply));
        }
        if (reply.error) {
            announce({RunEvent::Kind::Note, u"%1: %2"_s.arg(line.text, reply.error->text)});
        }
    });
    connect(&m_performer, &RequestPerformer::quit, this, [this](int code) {
        m_claim->release();
        m_watchers.send({.kind = RunEvent::Kind::Done, .number = code});
        QCoreApplication::exit(code);
    });
}

RunServer::~RunServer() {
    m_claim->release();
}

DispatchOptions RunServer::completed(DispatchOptions options) {
    options.longLists = true;
    options.actsAtStops = true;
    options.wait.reset(); // a client stops waiting, and the verb goes on
    options.warn = [this](const QString& text) { announce({RunEvent::Kind::Note, text}); };
    return options;
}

bool RunServer::isUnused() const {
    return m_clients.children().isEmpty() && m_session.control().operation().isEmpty() &&
           std::ranges::all_of(m_requests, [](const auto& entry) { return entry.second.isFinished(); });
}

void RunServer::accept() {
    const int descriptor = ::accept4(m_claim->listener(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK);
    if (descriptor >= 0) {
        new ClientConnection(descriptor, &m_clients, std::bind_front(&RunServer::serve, this));
        return;
    }
    // Without a free descriptor, the connection stays queued and the notifier would spin.
    m_listener.setEnabled(false);
    QTimer::singleShot(std::chrono::milliseconds(100), this, [this] { m_listener.setEnabled(true); });
}

void RunServer::serve(ClientConnection& client, const RunRequest& request) {
    using Kind = RunRequest::Kind;
    if (request.kind == Kind::Status) {
        sendStatus(client);
        return;
    }
    m_lastRequestTime = std::chrono::steady_clock::now();
    if (const qint64 dropped = std::exchange(m_dropped, 0); dropped > 0) {
        m_unheard.push_front(u"note: %1 earlier messages are left out."_s.arg(dropped));
    }
    for (const QString& text : std::exchange(m_unheard, {})) {
        client.send({RunEvent::Kind::Note, text});
    }
    const auto earlier = m_requests.find(request.number);
    if (request.kind == Kind::Watch) {
        m_watchers.add(client);
    } else if (request.kind == Kind::Perform) {
        ServedRequest& added = add(request);
        follow(client, added, request.seconds);
        m_performer.start(added, parse(request));
    } else if (earlier == m_requests.end()) {
        client.refuse(u"request %1 is not kept. `stopline runs %2` lists the requests."_s.arg(
            QString::number(request.number), m_claim->address().name));
    } else if (request.kind == Kind::Decide) {
        earlier->second.decide(request.yes);
        client.send({RunEvent::Kind::Done});
    } else {
        if (request.kind == Kind::Cancel) {
            earlier->second.cancel();
        }
        follow(client, earlier->second, request.seconds);
    }
}

void RunServer::follow(ClientConnection& client, ServedRequest& request, int seconds) {
    request.follow(&client, [this, &client](const RunEvent& event) {
        // The ranks may have moved since a kept answer was made.
        client.send(event.isLast() ? closingEvent(m_dispatcher, event.kind, event.number, event.trust)
                                   : event);
    });
    if (seconds > 0) {
        QTimer::singleShot(std::chrono::seconds(seconds), Qt::PreciseTimer, &client, [this, &client] {
            client.send(closingEvent(m_dispatcher, RunEvent::Kind::Pending, 0, {}));
        });
    }
}

void RunServer::sendStatus(ClientConnection& client) {
    constexpr int kRecentRequests = 3;
    QStringList lines{u"%1: pid %2, in %3"_s.arg(
        m_claim->address().name, QString::number(QCoreApplication::applicationPid()), QDir::currentPath())};
    lines << placesOfRanks(m_session).split(u'\n');
    for (const auto& [number, request] : m_requests) {
        if (!request.asked.verbs.isEmpty() &&
            (!request.isFinished() || number >= m_nextNumber - kRecentRequests)) {
            lines << request.summary();
        }
    }
    client.send({RunEvent::Kind::Text, lines.join(u"\n  ")});
    client.send(closingEvent(m_dispatcher, RunEvent::Kind::Done, 0, {}));
}

Script RunServer::parse(const RunRequest& request) const {
    Result<QString> text = request.verbs.join(u'\n');
    if (request.attended && request.verbs.size() == 1) {
        const bool inPython = &selectedLanguage(m_session) == &pythonLanguage() &&
                              m_session.inspector().readable(m_session.ranks().shownRank());
        if (inPython || isPythonBreakpoint(text.value())) {
            text = translatePdbLine(m_dispatcher.registry(), text.value());
        } else if (text.value().startsWith(u'!')) {
            text.value().replace(0, 1, u"shell "_s);
        }
    }
    if (!text) {
        return {{}, {{1, text.error().text}}};
    }
    return parseScript(m_dispatcher.registry(), text.value(), m_dispatcher.options().window != nullptr,
                       VerbHelp::HelpVerb);
}

ServedRequest& RunServer::perform(const QVector<ScriptLine>& lines) {
    RunRequest request;
    std::ranges::transform(lines, std::back_inserter(request.verbs), &ScriptLine::text);
    ServedRequest& added = add(request);
    m_performer.start(added, {lines, {}});
    return added;
}

ServedRequest& RunServer::add(const RunRequest& request) {
    dropOldAnswers();
    const int number = m_nextNumber++;
    return m_requests.try_emplace(number, number, request).first->second;
}

void RunServer::dropOldAnswers() {
    constexpr std::size_t kMostRequests = 10'000;
    constexpr qsizetype kMostCharacters = 128 << 20;
    qsizetype characters = 0;
    for (const auto& [number, request] : m_requests) {
        characters += request.characters();
    }
    auto oldest = m_requests.begin();
    while (oldest != m_requests.end() &&
           (m_requests.size() >= kMostRequests || characters > kMostCharacters)) {
        if (oldest->second.isFinished()) {
            characters -= oldest->second.characters();
            oldest = m_requests.erase(oldest);
        } else {
            ++oldest;
        }
    }
}

void RunServer::announce(const RunEvent& event, const QString& json) {
    constexpr std::size_t kMostUnheard = 200;
    m_watchers.send(event);
    bool heard = !m_watchers.isEmpty();
    for (auto& [number, request] : m_requests) {
        if (!request.isFinished() && !request.asked.attended && request.isFollowed()) {
            request.add(request.asked.json && !json.isEmpty() ? RunEvent{RunEvent::Kind::Json, json} : event);
            heard = true;
        }
    }
    if (!heard) {
        m_unheard.push_back(event.text);
    }
    if (m_unheard.size() > kMostUnheard) {
        m_unheard.pop_front();
        ++m_dropped;
    }
}

} // namespace stopline::app
