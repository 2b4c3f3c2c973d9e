#include "replay/model/recording/place_facts.h"

#include "gdbmi/debuginfo/debug_file.h"
#include "gdbmi/source/source_file.h"
#include "replay/model/recording/check_records.h"
#include "replay/model/recording/value_filter.h"

#include <QDataStream>
#include <QIODevice>

#include <map>
#include <sys/stat.h>

namespace stopline::replay {

using debuginfo::DebugFile;
using debuginfo::ProgramVariable;

namespace {

std::shared_ptr<DebugFile> unchangedFile(const std::string& path, std::uint64_t modified) {
    struct stat status {};
    const bool same =
        ::stat(path.c_str(), &status) == 0 &&
        std::uint64_t(status.st_mtim.tv_sec * 1'000'000'000 + status.st_mtim.tv_nsec) == modified;
    return same ? DebugFile::atPath(path) : nullptr;
}

class StatementWords {
  public:
    /// With those of the calls into which the line was inlined.
    std::set<std::string> at(const debuginfo::CodeLine& line) {
        std::set<std::string> words;
        add(line, words);
        for (const debuginfo::CodeLine& caller : line.callers) {
            add(caller, words);
        }
        return words;
    }

  private:
    void add(const debuginfo::CodeLine& line, std::set<std::string>& words) {
        if (source::isFortranFile(line.file)) {
            return;
        }
        if (!m_files.contains(line.file)) {
            m_files.try_emplace(line.file, source::readText(line.file), source::Form::C);
        }
        for (const source::Statement& statement : m_files.at(line.file).statements()) {
            if (statement.firstLine() <= line.line && line.line <= statement.lastLine()) {
                std::ranges::transform(statement.tokens, std::inserter(words, words.end()),
                                       &source::Token::text);
            }
        }
    }

    std::map<std::string, source::SourceFile> m_files;
};

/// An item of the kind Check that begins so has the facts of one record. No check record begins with such an
/// overlong number, so their readers skip it.
constexpr std::string_view kFactsMark = "\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff\xff"
                                        "place";

bool namesPlace(const trace::CheckRecord& record) {
    return record.kind == trace::CheckRecord::Kind::Buffer || record.kind == trace::CheckRecord::Kind::Place;
}

/// Everything on which the facts of a record depend.
QByteArray keyOfPlace(const trace::CheckRecord& record) {
    const trace::BufferPlace& place = record.buffer;
    QByteArray key;
    QDataStream out(&key, QIODevice::WriteOnly);
    for (const std::uint64_t number :
         {place.address, place.bytes, place.code, place.frameAddress, place.stackPointer, place.framePointer,
          place.modified, std::uint64_t(place.use), place.inRegister, place.inTarget}) {
        out << quint64(number);
    }
    return key.append(QByteArrayView(record.text));
}

void writeStoredText(QDataStream& out, const std::string& text) {
    out << QByteArray::fromStdString(text);
}

template <typename Value>
Value readFromStream(QDataStream& in) {
    Value value{};
    in >> value;
    return value;
}

std::string readStoredText(QDataStream& in) {
    return readFromStream<QByteArray>(in).toStdString();
}

void writeVariables(QDataStream& out, const std::vector<ProgramVariable>& variables, bool withMembers) {
    out << quint32(variables.size());
    for (const ProgramVariable& one : variables) {
        writeStoredText(out, one.name);
        writeStoredText(out, one.elementType);
        out << quint64(one.address) << quint64(one.bytes) << quint64(one.elementBytes) << quint8(one.values)
            << one.fortran << one.inCommonBlock << one.parameter;
        if (withMembers) {
            writeVariables(out, one.members, false);
        }
    }
}

std::vector<ProgramVariable> readVariables(QDataStream& in, bool withMembers) {
    std::vector<ProgramVariable> variables;
    for (auto left = readFromStream<quint32>(in); left > 0 && in.status() == QDataStream::Ok; --left) {
        ProgramVariable& one = variables.emplace_back();
        one.name = readStoredText(in);
        one.elementType = readStoredText(in);
        one.address = readFromStream<quint64>(in);
        one.bytes = readFromStream<quint64>(in);
        one.elementBytes = readFromStream<quint64>(in);
        one.values = trace::ValueClass(readFromStream<quint8>(in));
        in >> one.fortran >> one.inCommonBlock >> one.parameter;
        if (withMembers) {
            one.members = readVariables(in, false);
        }
    }
    return variables;
}

/// A recording is not to hold the source, so of a statement's words only those in `names` are stored. An
/// empty word stands for the others.
std::string encodeFacts(const QByteArray& key, const PlaceFacts& facts, const std::set<std::string>& names) {
    QByteArray bytes;
    QDataStream out(&bytes, QIODevice::WriteOnly);
    out << key;
    writeVariables(out, facts.variables, true);
    out << facts.call.has_value();
    if (facts.call) {
        writeStoredText(out, facts.call->name);
        out << qint32(facts.call->arguments);
    }
    std::set<std::string> words;
    for (const std::string& word : facts.words) {
        words.insert(names.contains(word) ? word : std::string());
    }
    for (const std::string& word : words) {
        writeStoredText(out, word);
    }
    return std::string(kFactsMark) + bytes.toStdString();
}

std::map<QByteArray, PlaceFacts> storedFactsOf(const QByteArray& values) {
    std::map<QByteArray, PlaceFacts> stored;
    trace::ValueReader log(reinterpret_cast<const std::byte*>(values.constData()),
                           std::size_t(values.size()));
    for (; log.kind() != trace::ValueKind::None; log.next()) {
        if (log.kind() != trace::ValueKind::Check || log.value() <= 0) {
            continue;
        }
        const std::string_view item(reinterpret_cast<const char*>(log.bytes()), std::size_t(log.value()));
        if (!item.starts_with(kFactsMark)) {
            continue;
        }
        QDataStream in(QByteArrayView(item.substr(kFactsMark.size())).toByteArray());
        const auto key = readFromStream<QByteArray>(in);
        PlaceFacts facts;
        facts.variables = readVariables(in, true);
        if (readFromStream<bool>(in)) {
            facts.call =
                debuginfo::WrittenCall{.name = readStoredText(in), .arguments = readFromStream<qint32>(in)};
        }
        while (!in.atEnd() && in.status() == QDataStream::Ok) {
            facts.words.insert(readStoredText(in));
        }
        if (in.status() == QDataStream::Ok) {
            stored.emplace(key, std::move(facts));
        }
    }
    return stored;
}

} // namespace

struct PlaceReader::Files {
    std::optional<PlaceFacts> read(const trace::CheckRecord& record) {
        const trace::BufferPlace& place = record.buffer;
        const std::string path(record.text);
        const auto [known, isNew] = debugFiles.try_emplace({path, place.modified});
        if (isNew) {
            known->second = unchangedFile(path, place.modified);
        }
        PlaceFacts facts;
        const std::shared_ptr<DebugFile>& file = known->second;
        if (!file) {
            return std::nullopt;
        }
        if (place.use == trace::PlaceUse::ArgumentList) {
            facts.call = file->writtenCallAt(place.code);
            return facts;
        }
        facts.variables = file->variablesAt(place);
        if (place.use == trace::PlaceUse::Pointer && place.code != 0) {
            facts.words = statements.at(file->lineAt(place.code));
        }
        return facts;
    }

    StatementWords statements;
    std::map<std::pair<std::string, std::uint64_t>, std::shared_ptr<DebugFile>> debugFiles;
};

PlaceReader::PlaceReader() : m_files(std::make_unique<Files>()) {}

PlaceReader::~PlaceReader() = default;

std::vector<std::optional<PlaceFacts>> PlaceReader::factsOf(const QByteArray& values) {
    const std::map<QByteArray, PlaceFacts> stored = storedFactsOf(values);
    std::vector<std::optional<PlaceFacts>> all;
    forEachCheckRecord(values, [&](const trace::CheckRecord& record) {
        if (namesPlace(record)) {
            const auto known = stored.empty() ? stored.end() : stored.find(keyOfPlace(record));
            all.push_back(known != stored.end() ? known->second : m_files->read(record));
        }
    });
    return all;
}

std::string PlaceReader::withFacts(const QByteArray& values) {
    const std::map<QByteArray, PlaceFacts> stored = storedFactsOf(values);
    std::map<QByteArray, PlaceFacts> added;
    forEachCheckRecord(values, [&](const trace::CheckRecord& record) {
        const QByteArray key = namesPlace(record) ? keyOfPlace(record) : QByteArray();
        if (key.isEmpty() || stored.contains(key) || added.contains(key)) {
            return;
        }
        if (std::optional<PlaceFacts> facts = m_files->read(record)) {
            added.emplace(key, *std::move(facts));
        }
    });
    std::set<std::string> names;
    for (const auto& [key, facts] : added) {
        for (const ProgramVariable& variable : facts.variables) {
            names.insert(variable.name.substr(0, variable.name.find('.')));
            names.insert(variable.name.substr(variable.name.rfind('.') + 1));
        }
    }
    std::vector<std::string> items;
    for (const auto& [key, facts] : added) {
        if (std::string item = encodeFacts(key, facts, names); std::ssize(item) <= trace::kMaxRandomBytes) {
            items.push_back(std::move(item));
        }
    }
    std::string log = values.toStdString();
    if (!items.empty()) {
        appendCheckItems(log, items);
    }
    return log;
}

} // namespace stopline::replay
