#include "app/dap/variables.h"

#include "app/verbs/state/last_value_report.h"
#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/session/language/language.h"

#include <QRegularExpression>

namespace stopline::app::dap {

using namespace Qt::StringLiterals;
using namespace replay;
using enum Field::Type;

namespace {

constexpr int kPartsAtOnce = 1000;
constexpr QStringView kNoPreview = u"{...}";

/// The bounds of a Fortran array of one dimension: "real(kind=8), allocatable (0:99)".
QRegularExpressionMatch fortranBounds(const QString& type) {
    static const QRegularExpression kBounds(uR"( \((?:(-?\d+):)?-?\d+\)$)"_s);
    return kBounds.match(type);
}

bool isVector(const QString& type) {
    static const QRegularExpression kVector(uR"(^(const )?std::vector<(?!bool\b).*>( &)?$)"_s);
    return type.contains(kVector);
}

/// An expression that can be evaluated again without an effect; empty if there is none.
QString harmlessExpression(const VariableNode& node, FrameId frame) {
    const QString expression = expressionOf(node);
    return languageOf(frame).calls(expression) || languageOf(frame).assigns(expression) ? QString()
                                                                                        : expression;
}

/// An expression for some elements of an array; empty if there is none. To list any child of the whole
/// array, gdb would first create all of them.
QString sliceOf(const VariableNode& whole, FrameId frame, int first, int count) {
    const QString base = harmlessExpression(whole, frame);
    if (base.isEmpty()) {
        return {};
    }
    if (isVector(whole.type)) {
        return u"(%1)._M_impl._M_start[%2]@%3"_s.arg(base, QString::number(first), QString::number(count));
    }
    if (whole.type.endsWith(u']')) {
        return u"(%1)[%2]@%3"_s.arg(base, QString::number(first), QString::number(count));
    }
    const auto bounds = fortranBounds(whole.type);
    if (!bounds.hasMatch() || base.contains(u':')) {
        return {};
    }
    const qint64 from = (bounds.hasCaptured(1) ? bounds.captured(1).toLongLong() : 1) + first;
    return u"%1(%2:%3)"_s.arg(base, QString::number(from), QString::number(from + count - 1));
}

QJsonObject plainVariable(const QString& name, const QString& value, const QString& type) {
    return {
        {u"name"_s, name}, {u"value"_s, value}, {u"type"_s, shortType(type)}, {u"variablesReference"_s, 0}};
}

/// `key` names the value in a variable or in the body of an evaluation.
void markDifference(QJsonObject& object, const QString& key, const Context& c, const RankFrame& frame) {
    const QString value = object[key].toString();
    const RankView view = c.session.ranks().rank(frame.rank);
    if (differenceIn(view, object.value(u"evaluateName").toString(),
                     frame.frame ? frame.frame->function : view.location.function, value) != nullptr) {
        object[key] = value + u" ≠ (differs from the live run)"_s;
    }
}

} // namespace

Variables::Variables(Adapter& adapter, StopReporter& stops, const Frames& frames)
    : m_inspector(adapter.session.inspector()), m_frames(frames) {
    connect(&stops, &StopReporter::leftStop, this, &Variables::release);
    RequestRunner& requests = adapter.requests;
    requests.add({.name = u"scopes",
                  .fields = {{u"frameId", Integer, true}},
                  .handler = std::bind_front(&Variables::scopes, this)});
    requests.add({.name = u"variables",
                  .fields = {{u"variablesReference", Integer, true},
                             {u"filter", Text},
                             {u"start", Integer},
                             {u"count", Integer}},
                  .handler = std::bind_front(&Variables::variables, this)});
    requests.add(
        {.name = u"setVariable",
         .fields = {{u"variablesReference", Integer, true}, {u"name", Text, true}, {u"value", Text, true}},
         .handler = std::bind_front(&Variables::setVariable, this)});
    requests.add({.name = u"setExpression",
                  .fields = {{u"expression", Text, true}, {u"value", Text, true}, {u"frameId", Integer}},
                  .handler = std::bind_front(&Variables::setExpression, this)});
    requests.add({.name = u"stopline/variableAt",
                  .fields = {{u"text", Text, true}, {u"offset", Integer, true}, {u"frameId", Integer}},
                  .handler = std::bind_front(&Variables::variableAt, this)});
}

void Variables::release(RankId rank) {
    const auto opened = m_opened.extract(rank);
    if (!opened) {
        return;
    }
    for (const QString& handle : std::as_const(opened.mapped().handles)) {
        m_inspector.closeValue(rank, handle);
    }
    for (const int reference : opened.mapped().references) {
        m_containers.erase(reference);
    }
}

int Variables::add(Container container) {
    m_opened[container.frame.rank].references.push_back(++m_lastReference);
    m_containers[m_lastReference] = std::make_shared<Container>(std::move(container));
    return m_lastReference;
}

Result<Variables::Shared> Variables::find(const QJsonValue& reference) const {
    const auto found = m_containers.find(reference.toInt());
    if (found == m_containers.end()) {
        return failure(u"There is no such variable. Its rank may have moved since."_s);
    }
    return found->second;
}

Result<Variables::Place> Variables::placeOf(const QJsonValue& reference, const QString& name) const {
    const Result<Shared> container = find(reference);
    if (!container) {
        return container.error();
    }
    const QString expression = container.value()->expressions[name];
    if (expression.isEmpty()) {
        return failure(u"`%1` cannot be named by an expression in this frame."_s.arg(name));
    }
    return Place{container.value()->frame, expression};
}

Task<Result<mi::ValueTree>> Variables::open(Context& c, Place place) {
    const Result<mi::ValueTree> answer =
        co_await c.tryAsk(m_inspector.openValue(place.frame.rank, place.frame.id, place.expression));
    if (answer) {
        m_opened[place.frame.rank].handles << answer.value().handle;
    }
    co_return Result<Result<mi::ValueTree>>(answer);
}

/// Of an array or a std::vector, and otherwise 0. gdb does not count the parts that a printer shows.
Task<int> Variables::lengthOf(Context& c, RankFrame frame, std::shared_ptr<VariableNode> node, int parts) {
    static const QRegularExpression kArray(uR"(^\[\d+\]$|^\([-\d:,]+\) \{)"_s);
    const QString base = harmlessExpression(*node, frame.id);
    if (!isVector(node->type) || base.isEmpty()) { // in Python, [64] is a list of one number
        // A container has one part until it is listed, so its summary names another number.
        const bool isArray = node->value.contains(kArray) || node->value.startsWith(u"[%1]"_s.arg(parts)) ||
                             (node->value.startsWith(u'"') && node->type.endsWith(u']'));
        co_return !frame.id.interpreted() && isArray ? parts : 0;
    }
    const Result<EvaluatedValue> length = co_await c.tryAsk(m_inspector.evaluate(
        frame.rank, frame.id, u"(%1)._M_impl._M_finish - (%1)._M_impl._M_start"_s.arg(base)));
    const bool isCertain = length && length.value().doubt.isEmpty();
    co_return isCertain ? std::max(0, length.value().text.toInt()) : 0;
}

/// gdb gives a structure no value of its own. Printing all of it could read megabytes.
Task<QString> Variables::previewOf(Context& c, RankId rank, QString handle) {
    constexpr int kMostMembers = 6;
    constexpr int kMostCharacters = 60;
    const Result<QVector<mi::ValueTree>> parts =
        co_await c.tryAsk(m_inspector.valueParts(rank, handle, 0, kMostMembers + 1));
    if (!parts) {
        co_return kNoPreview.toString();
    }
    QStringList members;
    for (const mi::ValueTree& part : parts.value().mid(0, kMostMembers)) {
        const QString shown = textWithDoubt(part.value, part.doubt);
        const QString value = shown.size() > kMostCharacters ? shown.left(kMostCharacters) + u"..."_s : shown;
        members << u"%1 = %2"_s.arg(shortType(part.name), value.isEmpty() ? u"?"_s : value);
    }
    if (parts.value().size() > kMostMembers) {
        members << u"..."_s;
    }
    co_return u"{%1}"_s.arg(members.join(u", "));
}

/// `whole` is null for a variable or an expression.
Task<QJsonObject> Variables::describe(Context& c, RankFrame frame, mi::ValueTree value,
                                      std::shared_ptr<VariableNode> whole) {
    // A part keeps its parent alive, from which its expression is made.
    const std::shared_ptr<VariableNode> node(new VariableNode, [whole](VariableNode* own) { delete own; });
    node->kind = whole ? VariableNode::Kind::Part : VariableNode::Kind::Variable;
    node->parent = whole.get();
    node->name = whole ? partName(*whole, value.name) : value.name;
    node->type = value.type;
    node->value = value.value;
    node->doubt = value.doubt;
    node->handle = value.handle;
    const QString shown = node->shownValue();
    QJsonObject object =
        plainVariable(node->name, shown.isEmpty() ? u"<not available>"_s : shown, value.type);
    if (const QString expression = expressionOf(*node); !expression.isEmpty()) {
        object[u"evaluateName"] = expression;
    }
    if (value.parts > 0 && value.value != u"0x0") {
        const int length = co_await lengthOf(c, frame, node, value.parts);
        object[u"variablesReference"] = add({.frame = frame, .node = node, .length = length});
        if (length > 0) {
            object[u"indexedVariables"] = length;
            const bool hasSummary = whole && !frame.id.interpreted() && value.value.contains(u" {");
            object[u"value"] = hasSummary ? value.value : u"[%1]"_s.arg(length);
        } else if (value.value == kNoPreview && !frame.id.interpreted()) {
            const QString preview = co_await previewOf(c, frame.rank, value.handle);
            object[u"value"] = preview;
        }
    }
    co_return object;
}

Task<> Variables::scopes(Context& c, Request& request) {
    const RankFrame frame = co_await m_frames.find(request[u"frameId"]);
    QJsonArray& list = c.reply.list(u"scopes");
    if (!frame.frame) {
        co_return Unit{};
    }
    list << QJsonObject{{u"name"_s, u"Locals"_s},
                        {u"presentationHint"_s, u"locals"_s},
                        {u"variablesReference"_s, add({.kind = Container::Kind::Locals, .frame = frame})},
                        {u"expensive"_s, false}};
    if (languageOf(frame.id).hasModules() || frame.id.interpreted()) {
        list << QJsonObject{
            {u"name"_s, frame.id.interpreted() ? u"Globals"_s : u"Modules"_s},
            {u"variablesReference"_s, add({.kind = Container::Kind::Modules, .frame = frame})},
            {u"expensive"_s, true}};
    }
    const Result<QVector<mi::Variable>> locals =
        co_await c.tryAsk(m_inspector.variables(frame.rank, frame.id));
    if (locals && hasOptimisedOut(locals.value())) {
        list << QJsonObject{
            {u"name"_s, u"Last values (optimised out)"_s},
            {u"variablesReference"_s, add({.kind = Container::Kind::LastValues, .frame = frame})},
            {u"expensive"_s, true}};
    }
    co_return Unit{};
}

Task<> Variables::variables(Context& c, Request& request) {
    const Shared container = co_await find(request[u"variablesReference"]);
    QJsonArray& list = c.reply.list(u"variables");
    if (request[u"filter"].toString() == (container->length > 0 ? u"named" : u"indexed")) {
        co_return Unit{};
    }
    if (container->kind == Container::Kind::Value) {
        co_await listParts(c, container, request[u"start"].toInt(), request[u"count"].toInt());
    } else if (container->kind == Container::Kind::LastValues) {
        co_await listLastValues(c, container->frame);
    } else {
        co_await listScope(c, container);
    }
    for (QJsonValueRef item : list) {
        QJsonObject variable = item.toObject();
        container->expressions[variable.value(u"name").toString()] =
            variable.value(u"evaluateName").toString();
        markDifference(variable, u"value"_s, c, container->frame);
        item = variable;
    }
    co_return Unit{};
}

Task<> Variables::listScope(Context& c, Shared scope) {
    const RankFrame frame = scope->frame;
    const bool modules = scope->kind == Container::Kind::Modules;
    auto request =
        modules ? m_inspector.modules(frame.rank, frame.id) : m_inspector.variables(frame.rank, frame.id);
    const auto found = co_await c.ask(std::move(request));
    QJsonArray& list = c.reply.list(u"variables");
    std::map<QString, int> shadowed;
    for (const mi::Variable& variable : found) {
        // gdb lists the arguments, and then the blocks from the innermost one on.
        const auto visible = std::ranges::find_if(
            found, [&](const mi::Variable& other) { return other.name == variable.name && !other.argument; });
        const QString shown = textWithDoubt(variable.value, variable.doubt);
        QJsonObject object = plainVariable(variable.name, shown, variable.type);
        if (visible != found.end() && &*visible != &variable) {
            const int depth = ++shadowed[variable.name];
            object[u"name"] =
                u"%1 (outer%2)"_s.arg(variable.name, depth > 1 ? u" %1"_s.arg(depth) : QString());
            list << object;
            continue;
        }
        const bool isModule = modules && !frame.id.interpreted();
        if (!isModule) {
            object[u"evaluateName"] = variable.name;
        }
        if (isModule || mayHaveParts(variable)) {
            const Place place{frame, variable.name};
            const Result<mi::ValueTree> opened = co_await open(c, place);
            if (opened) {
                object = co_await describe(c, frame, opened.value(), nullptr);
                if (!variable.value.startsWith(u'<') && !variable.value.isEmpty() &&
                    variable.value != kNoPreview) {
                    object[u"value"] = shown; // it shows the first elements
                }
            }
        }
        if (frame.id.interpreted() && variable.type.endsWith(u']')) { // editors show types only on request
            object[u"value"] = u"%1 %2"_s.arg(variable.type, shown);
        }
        list << object;
    }
    co_return Unit{};
}

Task<> Variables::listLastValues(Context& c, RankFrame frame) {
    const OptimisedVariables found = co_await askAboutFrame(c, frame.rank, frame.id);
    QJsonArray& list = c.reply.list(u"variables");
    const auto addRow = [&list](const QString& name, const QString& text) {
        QJsonObject row = plainVariable(name, text, {});
        row[u"presentationHint"] = QJsonObject{{u"attributes"_s, QJsonArray{u"readOnly"_s}}};
        list << row;
    };
    for (const LastValue& one : found.last) {
        addRow(one.hiddenBy == 0 ? one.name : u"%1 (outer %2)"_s.arg(one.name).arg(one.hiddenBy), one.text());
    }
    for (const MergedVariable& one : found.merged) {
        addRow(one.name, one.text());
    }
    co_return Unit{};
}

Task<QVector<mi::ValueTree>> Variables::readParts(Context& c, Shared whole, int first, int count) {
    const VariableNode& node = *whole->node;
    QString handle = node.handle;
    int from = first;
    const Place slice{whole->frame, whole->length > kPartsAtOnce
                                        ? sliceOf(node, whole->frame.id, first, count)
                                        : QString()};
    if (!slice.expression.isEmpty()) {
        const Result<mi::ValueTree> opened = co_await open(c, slice);
        if (opened && opened.value().parts == count) {
            handle = opened.value().handle;
            from = 0;
        }
    }
    auto parts = co_await c.ask(m_inspector.valueParts(slice.frame.rank, handle, from, from + count));
    if (handle != node.handle) {
        const auto bounds = fortranBounds(node.type);
        qint64 index = first + (bounds.hasCaptured(1) ? bounds.captured(1).toLongLong() : bounds.hasMatch());
        for (mi::ValueTree& part : parts) {
            part.name = QString::number(index++);
        }
    }
    co_return parts;
}

Task<> Variables::listParts(Context& c, Shared whole, int start, int wanted) {
    const qint64 end = whole->length > 0 ? whole->length : INT_MAX / 2; // gdb has two parts per map entry
    const int first = int(std::min(qint64(whole->offset) + start, end));
    const int count =
        int(std::min<qint64>(wanted > 0 ? std::min(wanted, kPartsAtOnce) : kPartsAtOnce, end - first));
    if (count == 0) {
        co_return Unit{};
    }
    const QVector<mi::ValueTree> parts = co_await readParts(c, whole, first, count);
    QJsonArray& list = c.reply.list(u"variables");
    for (const mi::ValueTree& part : parts) {
        const QJsonObject object = co_await describe(c, whole->frame, part, whole->node);
        list << object;
    }
    // For clients that do not page, and for containers of unknown length.
    if (parts.size() >= count && count != wanted && first + count < end) {
        QJsonObject more = plainVariable(u"more"_s, u"from element %1 on"_s.arg(first + count), {});
        more[u"variablesReference"] = add(
            {.frame = whole->frame, .node = whole->node, .length = whole->length, .offset = first + count});
        list << more;
    }
    co_return Unit{};
}

Task<QJsonObject> Variables::evaluate(Context& c, Place place, Purpose purpose) {
    const RankId rank = place.frame.rank;
    if (c.session.ranks().rankCount() <= rank.value() || !m_inspector.readable(rank)) {
        co_return failure(u"Values can be read only while their rank is stopped."_s);
    }
    if (purpose != Purpose::Copy) {
        const Result<mi::ValueTree> opened = co_await open(c, place);
        if (opened && !opened.value().value.isEmpty()) {
            QJsonObject body = co_await describe(c, place.frame, opened.value(), nullptr);
            body[u"result"] = body.take(u"value");
            markDifference(body, u"result"_s, c, place.frame);
            co_return body;
        }
    }
    // A process in the past makes calls in a copy of itself.
    Task<EvaluatedValue> request = m_inspector.evaluate(rank, place.frame.id, place.expression);
    Task<EvaluatedValue> answer =
        purpose == Purpose::Hover ? std::move(request)
                                  : withCalls(c.session.origin(), rank, place.expression, std::move(request));
    const EvaluatedValue value = co_await c.ask(std::move(answer));
    const QString text = purpose == Purpose::Copy ? value.text : textWithDoubt(value);
    co_return QJsonObject{{u"result"_s, text}, {u"variablesReference"_s, 0}};
}

Task<> Variables::refresh(Context& c) {
    std::vector<Task<QVector<mi::ValueChange>>> updates;
    for (const auto& [rank, opened] : m_opened) {
        if (!opened.handles.isEmpty() && m_inspector.readable(rank)) {
            updates.push_back(m_inspector.updateValues(rank));
        }
    }
    std::optional<Result<std::vector<Result<QVector<mi::ValueChange>>>>> answers;
    TaskGroup updating;
    c.start(updating, allOf(updates), answers);
    co_await c.untilAtMost([&] { return answers.has_value(); }, std::chrono::seconds(5));
    co_return Unit{};
}

Task<> Variables::assign(Context& c, Place place, QString value) {
    const QString assignment = place.expression + u" = "_s + value;
    co_await c.ask(m_inspector.assign(place.frame.rank, place.frame.id, assignment));
    co_await refresh(c);
    const QJsonObject now = co_await evaluate(c, place, Purpose::Hover);
    c.reply.set(u"value", now[u"result"]);
    c.reply.set(u"variablesReference", now[u"variablesReference"]);
    co_return Unit{};
}

Task<> Variables::setVariable(Context& c, Request& request) {
    const Place place = co_await placeOf(request[u"variablesReference"], request[u"name"].toString());
    co_await assign(c, place, request[u"value"].toString());
    co_return Unit{};
}

Task<> Variables::setExpression(Context& c, Request& request) {
    const RankFrame frame = co_await m_frames.find(request[u"frameId"]);
    const Place place{frame, request[u"expression"].toString()};
    co_await assign(c, place, request[u"value"].toString());
    co_return Unit{};
}

/// Editors take only the word under the pointer, which names no member of `cells[i].mass` or `cell%mass`.
Task<> Variables::variableAt(Context& c, Request& request) {
    const RankFrame frame = co_await m_frames.find(request[u"frameId"]);
    c.reply.set(u"expression",
                languageOf(frame.id).variableAt(request[u"text"].toString(), request[u"offset"].toInt()));
    co_return Unit{};
}

} // namespace stopline::app::dap
