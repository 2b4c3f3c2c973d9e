#pragma once

#include "replay/analyses/explain/inputs/job_inputs.h"

namespace stopline::replay {

/// Runs the job again with other inputs. Its files stay in a store of its own, and are discarded. A
/// supervisor ends it before any other effect. The inquest and the inputs must outlive it.
class PrivateJobs {
  public:
    /// The contents of the files, by InputFile::path.
    using Contents = std::map<QString, std::string>;
    struct Outcome {
        bool hasSymptom = false; ///< It is true if it fails, hangs or prints a NaN, as the examined job does.
        bool isHealthy = false;  ///< It is true if it ends with code 0, and prints no NaN.
        /// The texts of PrivateResults, and the end of its output.
        std::map<QString, QByteArray> results = {};
        bool writesNan = false; ///< Such a NaN can be a mark of missing data.
    };

    /// All jobs together get this share of the remaining budget. `usual` is the time of a good run.
    PrivateJobs(Inquest& inquest, const JobInputs& inputs, double share, std::chrono::milliseconds usual);

    /// Fails if the job cannot be repeated safely, or in time. `purpose` follows "a second job".
    Task<Outcome> run(Contents contents, QString purpose);

  private:
    class Run;
    Task<> prepare();
    [[nodiscard]] QString whyUnsafe() const;

    Inquest& m_inquest;
    const JobInputs& m_inputs;
    QDeadlineTimer m_deadline;
    std::chrono::milliseconds m_usual;
    bool m_hasStarted = false;
    QString m_archivePath;
    QByteArray m_journal; ///< It restores the files that the examined job has changed.
};

/// Returns true if the examined job has a symptom that Outcome::hasSymptom can show.
[[nodiscard]] bool hasEvidentSymptom(const Inquest& inquest);

} // namespace stopline::replay
